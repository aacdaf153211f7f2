import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { AUTO_CONF } from './auto-conf.ts';
import { readControl } from './data-files.ts';
import type { Context } from './parameters.ts';

const TARGETS = ['', '_lsn', '_name', '_time', '_xid'].map((kind) => `recovery_target${kind}`);
/** PostgreSQL's own limit for nested files. */
const MAX_INCLUDE_DEPTH = 10;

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

function mainFile(context: Context): string {
  return configurationFile(context) ?? join(context.parameters.pgdata, 'postgresql.conf');
}

/** Lists the settings of a file and of those that it includes, in order. `postgres -C` cannot show an overridden one. */
function settingsIn(file: string, depth = 0): (readonly [name: string, value: string])[] {
  const text = depth > MAX_INCLUDE_DEPTH ? '' : (unlessAbsent(() => readFileSync(file, 'utf8')) ?? '');
  const lines = text.matchAll(/^[ \t]*([\w.]+)[ \t]*=?[ \t]*(?:'((?:[^'\n]|'')*)'|([^\s#]+))/gm);
  return [...lines].flatMap(([, written = '', quoted, bare = '']) => {
    const name = written.toLowerCase();
    const value = quoted ?? bare;
    if (!/^include(_if_exists|_dir)?$/.test(name)) return [[name, value] as const];
    const path = resolve(dirname(file), value);
    const files = name === 'include_dir' ? configurationFilesIn(path) : [path];
    return files.flatMap((each) => settingsIn(each, depth + 1));
  });
}

function configurationFilesIn(directory: string): string[] {
  const entries = unlessAbsent(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  const files = entries.filter((entry) => !entry.isDirectory() && /^[^.].*\.conf$/.test(entry.name));
  return files.map(({ name }) => join(directory, name)).sort();
}
