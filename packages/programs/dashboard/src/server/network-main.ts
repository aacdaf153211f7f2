// Entry point of the network dashboard server, for users with a token. The daemon starts it on the first connection and
// hands connections over to it. It exits with the daemon, or after being idle for a while.
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { ControlClient } from '@holdfast/client';
import type { DashboardUser } from './authenticator.ts';
import { ClusterFeed } from './cluster-feed.ts';
import { CommandRunner } from './command-runner.ts';
import { limitConnections } from './connection-limits.ts';
import { DashboardServer } from './dashboard-server.ts';
import { hostHeaderMatcher } from './host-header.ts';
import { nodeCertificate } from './node-certificate.ts';
import { ServedCertificate, TLS } from './served-certificate.ts';
import { readStaticFiles } from './static-files.ts';
import { TaskRunner } from './task-runner.ts';
import { TokenAuthenticator } from './token-authenticator.ts';

/** The first message from the daemon. */
interface Settings {
  readonly socket: string;
  /** The `host:port` at which browsers reach the dashboard. */
  readonly address: string;
  readonly certificate: { readonly certificate: string; readonly key: string } | null;
  readonly ownCertificate: string;
}

/** Delay before exiting on an error, during which newly handed-over connections are closed. */
const EXIT_DELAY_MS = 500;
const IDLE_MS = 120_000;
const PEER_REFRESH_MS = 30_000;
const RENEWAL_CHECK_MS = 30_000;
const MAX_FEEDS = 60;

const runner = new CommandRunner({
  program: fileURLToPath(new URL('../../../cli/dist/bundle/holdfast', import.meta.url)),
});
let server: Promise<Server> | undefined;
let taken = 0;
let connections = 0;
let idle: NodeJS.Timeout | undefined;

process.on('message', (message: unknown, socket: Socket | undefined) => {
  if (message !== 'connection') {
    server = serve(message as Settings);
    server.catch((error: Error) => {
      // The message goes to the daemon's log. The next connection starts the server again.
      process.stderr.write(`cannot serve the dashboard: ${error.message}\n`);
      setTimeout(() => process.exit(1), EXIT_DELAY_MS);
    });
  } else {
    taken += 1;
    if (socket) acceptConnection(socket);
  }
});
process.once('disconnect', () => process.exit(0));

function acceptConnection(socket: Socket): void {
  clearTimeout(idle);
  connections += 1;
  socket.once('close', () => {
    connections -= 1;
    if (connections === 0) idle = setTimeout(reportIdle, IDLE_MS);
  });
  void server?.then(
    (each) => each.emit('connection', socket),
    () => socket.destroy(),
  );
}

/** Lets the daemon end this process, but not while a command such as a rolling restart outlasts its browser. */
function reportIdle(): void {
  if (runner.isBusy) idle = setTimeout(reportIdle, IDLE_MS);
  else process.send?.({ taken });
}

async function serve(settings: Settings): Promise<Server> {
  const { socket: socketPath, address } = settings;
  const own = hostOf(`https://${address}`);
  const clientFor = (token?: string): ControlClient =>
    new ControlClient({ socketPath, token, origin: 'dashboard' });
  const feeds = new Map<string, ClusterFeed>();
  const feedOf = ({ token = '' }: DashboardUser): ClusterFeed => {
    const feed =
      feeds.get(token) ?? new ClusterFeed({ sockets: [socketPath], clientFor: () => clientFor(token) });
    for (const [key, each] of feeds) if (feeds.size >= MAX_FEEDS && !each.isWatched) feeds.delete(key);
    feeds.set(token, feed);
    return feed;
  };
  let others: readonly string[] = [];
  const findOthers = async (): Promise<void> => {
    const { machines } = await clientFor().machines([]);
    others = machines.flatMap(({ dashboard }) =>
      dashboard === undefined || dashboard === address ? [] : [`https://${dashboard}`],
    );
  };
  const peersLoaded = findOthers().catch(() => undefined);
  setInterval(() => void findOthers().catch(() => undefined), PEER_REFRESH_MS);
  const dashboardServer = new DashboardServer({
    files: readStaticFiles(new URL('./page/', import.meta.url)),
    authenticator: new TokenAuthenticator(clientFor),
    runner,
    tasks: new TaskRunner(new URL('./tasks.mjs', import.meta.url)),
    feedOf,
    isOwnHost: hostHeaderMatcher(address),
    others: () => others,
    entrance: 'token',
  });
  const served = new ServedCertificate({
    read: async (present) => {
      const { certificate: files } = settings;
      if (files)
        return { cert: readFileSync(files.certificate, 'utf8'), key: readFileSync(files.key, 'utf8') };
      return nodeCertificate(clientFor(), settings.ownCertificate, {
        name: own,
        present,
        others: async () => {
          await peersLoaded;
          // A dashboard that is enabled later, or whose node is offline now, usually listens on a link address.
          const { reach = [] } = await clientFor().daemon();
          const links = reach.flatMap(({ addresses }) => addresses.map((each) => `https://${each}`));
          return [...others, ...links].map(hostOf);
        },
      });
    },
    onError: (problem) => process.stderr.write(`cannot load the new TLS certificate: ${problem}\n`),
  });
  const created = createServer(
    { ...(await served.first()), ...TLS, handshakeTimeout: 10_000, connectionsCheckingInterval: 5_000 },
    (request, response) => {
      void peersLoaded.then(() => dashboardServer.handleRequest(request, response));
    },
  );
  created.on('tlsClientError', (_, socket) => socket.destroy());
  limitConnections(created);
  setInterval(() => void served.renew(created), RENEWAL_CHECK_MS);
  return created;
}

/** Returns the host name or IP address of an origin, in the form used in certificates. */
function hostOf(origin: string): string {
  return new URL(origin).hostname.replace(/^\[|\]$/g, '');
}
