// Entry point of the loopback dashboard server, run by `holdfast dashboard` and `npm start`. It exits when its standard
// input closes, and therefore together with its parent.
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { userInfo } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ControlClient } from '@holdfast/client';
import { OneTimeUrlAuthenticator } from './authenticator.ts';
import { ClusterFeed } from './cluster-feed.ts';
import { CommandRunner } from './command-runner.ts';
import { limitConnections } from './connection-limits.ts';
import { DashboardServer } from './dashboard-server.ts';
import { readStaticFiles } from './static-files.ts';
import { TaskRunner } from './task-runner.ts';

const HOST = '127.0.0.1';

const { values } = parseArgs({
  options: {
    socket: { type: 'string', multiple: true, default: [] },
    port: { type: 'string', default: '0' },
  },
});
const feed = new ClusterFeed({
  sockets: values.socket,
  clientFor: (socketPath) => new ControlClient({ socketPath, origin: 'dashboard' }),
});
const server = createServer((request, response) => void dashboard?.handleRequest(request, response));
let dashboard: DashboardServer | undefined;
limitConnections(server);
server.once('error', (error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
server.listen(Number(values.port), HOST, () => {
  const { port } = server.address() as AddressInfo;
  const hosts = [`${HOST}:${port}`, `localhost:${port}`];
  dashboard = new DashboardServer({
    files: readStaticFiles(new URL('./page/', import.meta.url)),
    authenticator: new OneTimeUrlAuthenticator(userInfo().username, (secret) =>
      process.stdout.write(`http://${HOST}:${port}/#key=${secret}\n`),
    ),
    runner: new CommandRunner({
      program: fileURLToPath(new URL('../../../cli/dist/bundle/holdfast', import.meta.url)),
    }),
    tasks: new TaskRunner(new URL('./tasks.mjs', import.meta.url)),
    feedOf: () => feed,
    isOwnHost: (host) => hosts.includes(host),
    others: () => [],
    entrance: 'open',
  });
});
process.stdin.resume().once('end', () => process.exit(0));
