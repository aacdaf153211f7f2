// Entry point of a pool's controller process. Usage: pool-keeper.mjs SETTINGS_FILE READY_FILE. Once load balancing is
// active, the pid is written to READY_FILE, followed by the current error if there is one. SIGHUP reloads the settings
// and rewrites the file.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { makeBalancer } from './make-balancer.ts';
import { PoolBoard } from './pool-board.ts';
import { PoolKeeper } from './pool-keeper.ts';
import type { PoolSettings } from './pool-settings.ts';

const [settingsFile, readyFile] = process.argv.slice(2);
if (!settingsFile || !readyFile) throw new Error('usage: SETTINGS_FILE READY_FILE');
const read = () => JSON.parse(readFileSync(settingsFile, 'utf8')) as PoolSettings;
const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);
const say = (problem: string | undefined) => {
  writeFileSync(`${readyFile}.new`, `${process.pid}${problem === undefined ? '' : ` ${problem}`}`);
  renameSync(`${readyFile}.new`, readyFile);
};

const settings = read();
const place = { pool: settings.pool, address: settings.address, files: settingsFile.replace(/json$/, '') };
/** Number of reloads in progress. Meanwhile the ready file is not written, so the agent sees no stale status. */
let changes = 0;
const keeper = new PoolKeeper(settings, {
  board: new PoolBoard(settings.pool),
  balancerOf: (backend) => makeBalancer(backend, place),
  log,
  say: (problem) => {
    if (changes === 0) say(problem);
  },
});
process.on('SIGHUP', async () => {
  changes += 1;
  const problem = await keeper.change(read()).then(
    () => keeper.problem,
    (error: Error) => {
      log(`settings were not taken over: ${error.message}`);
      return error.message;
    },
  );
  changes -= 1;
  if (changes === 0) say(problem);
});
process.on('SIGTERM', () => {
  keeper.stop();
  process.exit(0);
});
try {
  await keeper.start();
  say(keeper.problem);
} catch (error) {
  log((error as Error).message);
  process.exit(1);
}
