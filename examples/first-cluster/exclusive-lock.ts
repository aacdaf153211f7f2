import { spawnSync } from 'node:child_process';
import { appendFileSync, openSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Takes an exclusive file lock for the lifetime of this process. If a process on any node already holds it, two
 * instances of the service are running at once. This is logged to `violations`, which must stay empty in a healthy
 * cluster.
 *
 * The lock belongs to the open file description, which flock(1) shares with this process. It therefore outlives flock,
 * and the kernel releases it however this process exits.
 */
export function holdExclusiveLock(directory: string, holder: string): void {
  const lock = openSync(join(directory, 'lock'), 'a');
  const result = spawnSync('flock', ['--nonblock', '--exclusive', '3'], {
    stdio: ['ignore', 'ignore', 'ignore', lock],
  });
  if (result.error) throw new Error(`flock(1) from util-linux is required: ${result.error.message}`);
  if (result.status === 0) return;
  appendFileSync(join(directory, 'violations'), `${new Date().toISOString()} second instance: ${holder}\n`);
}
