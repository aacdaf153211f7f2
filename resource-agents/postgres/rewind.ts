import { existsSync, lchownSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type CommandResult } from '@holdfast/agent-sdk';
import { directoryState } from '../database/new-database.ts';
import { configurationFile } from '../database/server-folders.ts';
import { removeStaleLocks } from '../database/server-processes.ts';
import { asServer, lastLine } from '../database/server-programs.ts';
import { beside, setAside } from '../database/set-aside.ts';
import { COPY_MS, copyOver, readControl } from './data-care.ts';
import type { Context } from './parameters.ts';
import { becomeStandby, isStandby } from './server-facts.ts';
import { problemIn } from './server-log.ts';
import { setTablespacesAside } from './tablespaces.ts';

/** The primary has gone away, or was never reached. */
const DISCONNECTED = new RegExp(
  [
    ...['connection to server .*failed', 'could not connect to server', 'no connection to the server'],
    ...['server closed the connection', 'connection has been closed', 'terminating connection'],
    ...['could not receive data from server', 'the database system is'],
  ].join('|'),
);
/** `pg_rewind --progress` says it just before it changes anything. */
const BEGINS = /need to copy/;
/** Settings that belong to the machine: a rewind would bring those of the other one. */
const OWN_FILES = ['postgresql.conf', 'postgresql.auto.conf', 'pg_hba.conf', 'pg_ident.conf'];
/** For a recovery: all of its log is kept, a million megabytes, and what it says is short, and can be understood. */
const RECOVERY_SETTINGS = [
  'wal_keep_size=1000000',
  'log_destination=stderr',
  'log_min_messages=warning',
  'lc_messages=C',
];

/** Mark beside a data directory that is being rewound: until it is gone, nobody may start a server there. */
function rewindMark({ parameters }: Context): string {
  return beside(parameters.pgdata, 'rewinding');
}

/** True if a rewind has failed, or was ended, after it may have changed something. */
export function isHalfRewound(context: Context): boolean {
  return existsSync(rewindMark(context));
}

/** A copy that was half rewound is none any more: it is set aside. @throws AgentError */
export function dropHalfRewound(context: Context): void {
  if (!isHalfRewound(context)) return;
  // Somebody, or the action before this one, may have moved it away already.
  if (directoryState(context.parameters.pgdata) === 'empty') rmSync(rewindMark(context));
  else dropCopy(context);
}

/** Sets the data aside, in whatever state a rewind has left them. Gives their new place. @throws AgentError */
export function dropCopy(context: Context): string {
  const place = setAside(context.parameters.pgdata);
  setTablespacesAside(context, place);
  rmSync(rewindMark(context), { force: true });
  return place;
}

/** True for a server that has ended in order: only from there on can its data be rewound. */
export async function hasEndedWell(context: Context): Promise<boolean> {
  return (await readControl(context)).state.startsWith('shut down');
}

/**
 * Has a primary that was killed read its log to the end. `pg_rewind` would do so as well, and then miss the log from
 * before the fork: the checkpoint after a recovery removes it. Whatever ends this, it can be done again.
 * @throws AgentError
 */
async function recover(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  removeStaleLocks(pgdata, pgdata, 0);
  const config = configurationFile(context);
  const settings = [...RECOVERY_SETTINGS, ...(config === undefined ? [] : [`config_file=${config}`])];
  const args = ['--single', '-D', pgdata, ...settings.flatMap((each) => ['-c', each]), 'template1'];
  const result = await asServer(context, 'postgres', args, COPY_MS);
  if (result.code === 0) return;
  const problem = problemIn(result.stderr);
  if (problem !== undefined) throw new AgentError(`the server does not start: ${problem}`);
  // It would fail again, unless somebody has ended it.
  if (/PANIC|FATAL/.test(result.stderr) && !/FATAL: +terminating/.test(result.stderr))
    writeFileSync(rewindMark(context), '', { flag: 'wx' });
  throw new AgentError(`the recovery failed: ${reasonOf(result)}`);
}

/** Takes back what the copy has beyond its fork from another server. False: there was nothing. @throws AgentError */
export async function rewindTo(context: Context, connection: string): Promise<boolean> {
  const { pgdata } = context.parameters;
  const wasPrimary = !isStandby(context);
  if (!(await hasEndedWell(context))) await recover(context);
  const kept = OWN_FILES.filter((name) => existsSync(join(pgdata, name)));
  for (const name of kept) copyOver(join(pgdata, name), beside(pgdata, name));
  const config = configurationFile(context);
  const args = ['-D', pgdata, '--progress', `--source-server=${connection} dbname=postgres`];
  const version = Number(readFileSync(join(pgdata, 'PG_VERSION'), 'utf8'));
  if (config !== undefined && version >= 15) args.push(`--config-file=${config}`);
  writeFileSync(rewindMark(context), '', { flag: 'wx' });
  const result = await asServer(context, 'pg_rewind', args, COPY_MS);
  const { uid, gid } = statSync(pgdata);
  for (const name of kept) {
    copyOver(beside(pgdata, name), join(pgdata, name));
    if (process.getuid?.() === 0) lchownSync(join(pgdata, name), uid, gid);
    rmSync(beside(pgdata, name));
  }
  if (DISCONNECTED.test(result.stderr) && !BEGINS.test(result.stderr)) rmSync(rewindMark(context));
  if (result.code !== 0) throw new AgentError(`pg_rewind failed: ${reasonOf(result)}`);
  const said = `${result.stdout}${result.stderr}`;
  // Each promotion begins a timeline, so that of a primary before is another one, whatever its number.
  if (wasPrimary && /on the same timeline/.test(said))
    throw new AgentError('this copy and the primary have each begun a timeline of the same number');
  // As long as the mark is there: a recovery without this would begin a history of its own.
  becomeStandby(pgdata);
  rmSync(rewindMark(context));
  return !/no rewind required/.test(said);
}

/** The errors that a program tells; what it says after them explains nothing. */
function reasonOf(result: CommandResult): string {
  const errors = [...result.stderr.matchAll(/(?:error|FATAL|PANIC): +(.+)/g)].map(([, reason]) => reason);
  return errors.length > 0 ? errors.join('; ') : lastLine(result);
}
