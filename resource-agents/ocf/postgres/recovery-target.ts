import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AUTO_CONF } from './auto-conf.ts';
import { mainFile, settingsIn } from './configuration-files.ts';
import { readControl } from './data-files.ts';
import type { Context } from './parameters.ts';

export const TARGETS = ['', '_lsn', '_name', '_time', '_xid'].map((kind) => `recovery_target${kind}`);

/**
 * Returns the settings for a standby that has no upstream yet and can be rewound. They are written to
 * postgresql.auto.conf because a rewind starts with its own recovery.
 *
 * The target of a finished recovery is harmless on a primary, but makes every promotion fatal, so it is removed or
 * overridden. No other target is overridden: the line would be in every backup, and defeat the target of its recovery.
 */
export function recoverySettings(context: Context): Record<string, string | undefined> {
  const main = new Map(settingsIn(mainFile(context)));
  return {
    primary_conninfo: '',
    primary_slot_name: '',
    wal_log_hints: 'on',
    hot_standby: 'on',
    ...Object.fromEntries(TARGETS.map((name) => [name, main.get(name) ? '' : undefined])),
    recovery_target_timeline: 'latest',
  };
}

/**
 * Returns why the data must not be started, if a point-in-time recovery of it is not finished. As a standby it would
 * replay the very changes that the recovery was to leave out. @throws AgentError if the control file cannot be read
 */
export async function unfinishedRecoveryReason(context: Context): Promise<string | undefined> {
  const { pgdata } = context.parameters;
  const main = new Map(settingsIn(mainFile(context)));
  const effective = new Map([...main, ...settingsIn(join(pgdata, AUTO_CONF))]);
  const isRestored =
    existsSync(join(pgdata, 'recovery.signal')) && !existsSync(join(pgdata, 'standby.signal'));
  const target = TARGETS.find((name) => effective.get(name));
  if (target === undefined) {
    const overridden = isRestored ? TARGETS.find((name) => main.get(name)) : undefined;
    return (
      overridden &&
      `${AUTO_CONF} overrides ${overridden} of this backup's recovery: remove one of the two lines`
    );
  }
  if (!existsSync(join(pgdata, 'recovery.signal'))) {
    // A demoted primary may have the target of a recovery that was finished long ago.
    const isStandby = existsSync(join(pgdata, 'standby.signal'));
    if (!isStandby || (await readControl(context)).state === 'shut down') return undefined;
  }
  return (
    `the recovery to ${target} is not finished: stop the resource, start the server by hand, ` +
    'run SELECT pg_wal_replay_resume() at the target, and stop the server; or remove that setting'
  );
}
