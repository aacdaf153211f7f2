/** A test daemon to be stopped or killed. It starts a service and then an agent that hangs. */
import { writeFileSync } from 'node:fs';
import { SpawnerClient } from '../../src/spawner/spawner-client.ts';

const directory = process.argv[2]!;
const timeoutMs = Number(process.argv[3] ?? 60_000);
const client = new SpawnerClient({
  baseEnvironment: { PATH: process.env.PATH ?? '/bin:/usr/bin' },
  logger: { log: () => {} },
  journalDirectory: `${directory}/notes`,
});
client.start();
const run = { file: '/bin/sh', env: {}, timeoutMs, graceMs: 200, killWaitMs: 1000, maxOutputBytes: 1000 };
const service = `setsid sleep 60 >/dev/null 2>&1 & echo $! > ${directory}/service`;
client.run({ ...run, args: ['-c', service] }, () => {
  client.run({ ...run, args: ['-c', `echo $$ > ${directory}/agent; exec sleep 60`] }, () => {});
});
writeFileSync(`${directory}/spawner`, String(client.pid));
