// Entry point of a pool's controller process. Usage: pool-keeper.mjs SETTINGS_FILE READY_FILE. Once load balancing is
// active, the pid is written to READY_FILE, followed by the current error if there is one. SIGHUP reloads the settings
// and rewrites the file.
import { readFileSync } from 'node:fs';
import { replaceFileSync } from '@holdfast/store/files';
import { PoolRegistry } from '../../shared/pool/pool-registry.ts';
import { makeBalancer } from './make-balancer.ts';
import { PoolController } from './pool-controller.ts';
import type { PoolSettings } from './pool-settings.ts';

const [settingsFile, readyFile] = process.argv.slice(2);
if (!settingsFile || !readyFile) throw new Error('usage: SETTINGS_FILE READY_FILE');
const read = () => JSON.parse(readFileSync(settingsFile, 'utf8')) as PoolSettings;
const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);
const writeStatus = (problem: string | undefined) => {
  const status = `${process.pid}${problem === undefined ? '' : ` ${problem}`}`;
  replaceFileSync(readyFile, status, { flush: 'none' });
};

const settings = read();
const place = { pool: settings.pool, address: settings.address, files: settingsFile.replace(/json$/, '') };
/** Number of reloads in progress. While any is, the ready file is not written, so the agent sees no stale status. */
let reloads = 0;
const controller = new PoolController(settings, {
  registry: new PoolRegistry(settings.pool),
  balancerOf: (backend) => makeBalancer(backend, place),
  log,
  onProblem: (problem) => {
    if (reloads === 0) writeStatus(problem);
  },
});
process.on('SIGHUP', async () => {
  reloads += 1;
  const problem = await controller.change(read()).then(
    () => controller.problem,
    (error: Error) => {
      log(`cannot apply the new settings: ${error.message}`);
      return error.message;
    },
  );
  reloads -= 1;
  if (reloads === 0) writeStatus(problem);
});
process.on('SIGTERM', () => {
  controller.stop();
  process.exit(0);
});
try {
  await controller.start();
  writeStatus(controller.problem);
} catch (error) {
  log((error as Error).message);
  process.exit(1);
}
