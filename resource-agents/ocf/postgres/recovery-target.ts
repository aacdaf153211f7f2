import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isClearedInFile, RECOVERY_SETTINGS } from './auto-conf.ts';
import { readControl } from './data-files.ts';
import type { Context } from './parameters.ts';
import { configuredValue } from './start-server.ts';

const TARGETS = Object.keys(RECOVERY_SETTINGS).filter((name) => /^recovery_target(?!_timeline)/.test(name));

/**
 * Returns why the data must not be started, if a point-in-time recovery of it is not finished. As a standby it would
 * replay the very changes that the recovery was to leave out. @throws AgentError if the settings cannot be read
 */
export async function unfinishedRecoveryReason(context: Context): Promise<string | undefined> {
  const { pgdata } = context.parameters;
  const signals = ['recovery.signal', 'standby.signal'].filter((name) => existsSync(join(pgdata, name)));
  const open = TARGETS.filter((name) => !isClearedInFile(context, name));
  if (signals.length === 0 || open.length === 0) return undefined;
  // A demoted primary may have the target of a recovery that was finished long ago.
  if (!signals.includes('recovery.signal') && (await readControl(context)).state === 'shut down')
    return undefined;
  const values = await Promise.all(open.map((name) => configuredValue(context, name)));
  const target = open.find((_, index) => values[index] !== '');
  return (
    target &&
    `the recovery to ${target} is not finished: stop the resource, start the server by hand, ` +
      'run SELECT pg_wal_replay_resume() at the target, and stop the server; or remove that setting'
  );
}
