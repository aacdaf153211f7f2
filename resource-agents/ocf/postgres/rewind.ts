import { lchownSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type CommandResult, pathExists } from '@holdfast/agent-sdk';
import { directoryState } from '../../shared/database/new-database.ts';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import { setAside, siblingPath } from '../../shared/database/set-aside.ts';
import { removeStaleLocks } from '../../shared/processes/server-processes.ts';
import { COPY_MS, copyOver, readControl } from './data-files.ts';
import type { Context } from './parameters.ts';
import { damageIn } from './server-log.ts';
import { becomeStandby, isStandby } from './server-status.ts';
import { setTablespacesAside } from './tablespaces.ts';

/** The errors that show that this data can never be rewound. After any other, the rewind is tried again. */
const UNREWINDABLE = new RegExp(
  [
    ...['could not find previous WAL record', 'could not read WAL record', 'could not find common ancestor'],
    ...['target server needs to use either data checksums', 'full_page_writes"? must be enabled'],
  ].join('|'),
);
/** `pg_rewind --progress` prints this just before it modifies anything. */
const STARTS_WRITING = /need to copy/;
/** Exit code of `run()` for a program that was killed. */
const KILLED_CODE = 128;
/** Node-specific configuration files, which pg_rewind would overwrite with the primary's. */
const LOCAL_CONFIG_FILES = ['postgresql.conf', 'postgresql.auto.conf', 'pg_hba.conf', 'pg_ident.conf'];
/** Settings for crash recovery: keep all WAL (a million megabytes), and log briefly and in English. */
const RECOVERY_SETTINGS = [
  'wal_keep_size=1000000',
  'log_destination=stderr',
  'log_min_messages=warning',
  'lc_messages=C',
];

/** A rewind has changed nothing, and only a rebuild can make the data follow the primary. */
export class UnrewindableError extends AgentError {}

/** Returns the marker file of a rewind in progress. No server may be started while it exists. */
function rewindMark({ parameters }: Context): string {
  return siblingPath(parameters.pgdata, 'rewinding');
}

/** Returns true if a rewind failed or was interrupted after it may have modified the data. */
export function isHalfRewound(context: Context): boolean {
  return pathExists(rewindMark(context));
}

/** Moves a partially rewound data directory aside, since it is unusable. Returns its new path. @throws AgentError */
export function dropHalfRewound(context: Context): string | undefined {
  if (!isHalfRewound(context)) return undefined;
  if (directoryState(context.parameters.pgdata) !== 'empty') return setDataAside(context);
  // An operator or the previous action may already have moved the data.
  rmSync(rewindMark(context));
  return undefined;
}

/** Moves the data directory and its tablespaces aside, and returns the new path. @throws AgentError */
export function setDataAside(context: Context): string {
  const asidePath = setAside(context.parameters.pgdata);
  setTablespacesAside(context, asidePath);
  rmSync(rewindMark(context), { force: true });
  return asidePath;
}

/** Returns true if the server was shut down cleanly, which pg_rewind requires. */
export async function wasShutDownCleanly(context: Context): Promise<boolean> {
  return (await readControl(context)).state.startsWith('shut down');
}

/**
 * Runs crash recovery of a former primary in single-user mode. `pg_rewind` would do this itself, but its final
 * checkpoint would remove the WAL from before the fork, which the rewind needs. Safe to repeat.
 * @throws AgentError
 */
async function recover(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  removeStaleLocks(pgdata, pgdata, 0);
  const config = configurationFile(context);
  const settings = [...RECOVERY_SETTINGS, ...(config === undefined ? [] : [`config_file=${config}`])];
  const args = ['--single', '-D', pgdata, ...settings.flatMap((each) => ['-c', each]), 'template1'];
  const result = await runAsServerUser(context, 'postgres', args, COPY_MS);
  if (result.code === 0) return;
  // The recovery would fail again, so mark the data as unusable.
  if (damageIn(result.stderr) !== undefined) writeFileSync(rewindMark(context), '', { flag: 'wx' });
  throw new AgentError(`crash recovery failed: ${reasonOf(result)}`);
}

/** Rewinds the data to where it forked from the source. Returns false if not needed. @throws AgentError */
export async function rewindTo(context: Context, connection: string): Promise<boolean> {
  const { pgdata } = context.parameters;
  const wasPrimary = !isStandby(context);
  const hasCrashed = !(await wasShutDownCleanly(context));
  if (hasCrashed) await recover(context);
  const kept = LOCAL_CONFIG_FILES.filter((name) => pathExists(join(pgdata, name)));
  for (const name of kept) copyOver(join(pgdata, name), siblingPath(pgdata, name));
  const config = configurationFile(context);
  const args = ['-D', pgdata, '--progress', `--source-server=${connection} dbname=postgres`];
  const version = Number(readFileSync(join(pgdata, 'PG_VERSION'), 'utf8'));
  if (config !== undefined && version >= 15) args.push(`--config-file=${config}`);
  writeFileSync(rewindMark(context), '', { flag: 'wx' });
  const result = await runAsServerUser(context, 'pg_rewind', args, COPY_MS, { env: { LC_ALL: 'C' } });
  const { uid, gid } = statSync(pgdata);
  for (const name of kept) {
    copyOver(siblingPath(pgdata, name), join(pgdata, name));
    if (process.getuid?.() === 0) lchownSync(join(pgdata, name), uid, gid);
    rmSync(siblingPath(pgdata, name));
  }
  if (result.code !== 0) {
    const message = `pg_rewind failed: ${reasonOf(result)}`;
    // Only a program that has ended by itself has certainly printed all that it has done.
    if (result.code >= KILLED_CODE || STARTS_WRITING.test(result.stderr)) throw new AgentError(message);
    rmSync(rewindMark(context));
    throw UNREWINDABLE.test(result.stderr) ? new UnrewindableError(message) : new AgentError(message);
  }
  const output = `${result.stdout}${result.stderr}`;
  // Each promotion starts a timeline, so a former primary has diverged even if both timelines have the same ID.
  if (wasPrimary && /on the same timeline/.test(output))
    throw new AgentError('this instance and the primary each started a different timeline with the same ID');
  // The recovery has written a checkpoint. If that lies before the fork, pg_rewind overlooks it.
  if (hasCrashed && /no rewind required/.test(output))
    throw new AgentError('the data is an old copy from before the last promotion');
  // Create standby.signal before removing the marker, or the data could be started as a primary.
  becomeStandby(pgdata);
  rmSync(rewindMark(context));
  return !/no rewind required/.test(output);
}

/** Extracts the error messages from a program's stderr, since its last line rarely gives the cause. */
function reasonOf(result: CommandResult): string {
  const errors = [...result.stderr.matchAll(/(?:error|FATAL|PANIC): +(.+)/g)].map(([, reason]) => reason);
  return errors.length > 0 ? errors.join('; ') : lastLine(result);
}
