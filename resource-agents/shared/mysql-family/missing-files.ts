import { existsSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { dirname, join, parse, resolve, sep } from 'node:path';
import { type replication, unlessAbsent } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';
import { FOREIGN_ENTRIES } from '../database/set-aside.ts';
import type { Context, SqlClient } from './flavor.ts';
import { claimLogs } from './log-owner.ts';
import { optionValue } from './pending-restart.ts';
import { DIRECTORY_OPTIONS } from './volumes.ts';

/*
 * A server starts without its tablespaces, and begins new binary and redo logs in place of missing ones. The data
 * directory therefore lists the parts of the database that were on other volumes when the server last ran. Each line
 * has the option that names a part, or `tablespace`, and its path.
 */

const LIST = 'holdfast-volumes';
const TABLESPACE = 'tablespace';
/** Prefix of the warning. Other nodes match on this text. */
const LACKS_FILES = 'a part of its data is missing';

type Part = readonly [source: string, path: string];

/** Returns the index of a binary log that has a configured name. */
export function binaryLogIndex(context: Context, options: string): string | undefined {
  const configured =
    optionValue(context, options, 'log_bin_index') || optionValue(context, options, 'log_bin');
  if (!configured) return undefined;
  const { dir, name } = parse(resolve(context.parameters.datadir, configured));
  return join(dir, `${name}.index`);
}

/** Lists the parts that the running server has on other volumes. @param options those with which it was started */
export async function rememberParts(context: Context, sql: SqlClient, options: string): Promise<void> {
  const { datadir } = context.parameters;
  if (!existsSync(join(datadir, 'mysql'))) return;
  const index = binaryLogIndex(context, options);
  if (index !== undefined && isPresent(index) && isElsewhere(datadir, index)) claimLogs(context, index);
  const { directories = '' } = await sql.query(`
    select coalesce(group_concat(distinct hex(left(path, char_length(path) - locate('/', reverse(path))))), '') as directories
    from ${context.flavor.statements.tablespaceTable} where path like '%/%'`);
  const tablespaces = directories
    .split(',')
    .map((hex): Part => [TABLESPACE, resolve(datadir, Buffer.from(hex, 'hex').toString())]);
  const known = readList(context).map(lineOf);
  const lines = [...configuredParts(context, options), ...tablespaces]
    .filter((part) => (isPresent(part[1]) ? isElsewhere(datadir, part[1]) : known.includes(lineOf(part))))
    .map(lineOf);
  if (lines.join() === known.join()) return;
  if (lines.length === 0) forgetParts(context);
  else replaceFileSync(join(datadir, LIST), lines.join(''));
}

/** Forgets the list, because the data has been restored or adopted. */
export function forgetParts({ parameters }: Context): void {
  rmSync(join(parameters.datadir, LIST), { force: true });
}

/**
 * Returns which part of the database is absent, as when a volume is not mounted.
 * @param options those of the next start, with which the DBA may have moved a part
 */
export function missingFilesReason(context: Context, options?: string): string | undefined {
  const { datadir } = context.parameters;
  const configured = options === undefined ? undefined : configuredParts(context, options).map(lineOf);
  const isNeeded = (part: Part) => part[0] === TABLESPACE || (configured?.includes(lineOf(part)) ?? true);
  const [, path] = readList(context).find((part) => isNeeded(part) && !isPresent(part[1])) ?? [];
  if (path !== undefined)
    return `${LACKS_FILES}: mount the volume of ${path}, or delete ${join(datadir, LIST)} to do without it`;
  // A server that runs has had its data directory.
  return options === undefined && !isPresent(datadir)
    ? `${LACKS_FILES}: mount the volume of ${datadir}`
    : undefined;
}

export function isReportedMissing({ trouble }: replication.CopyReport): boolean {
  return trouble?.startsWith(LACKS_FILES) ?? false;
}

function configuredParts(context: Context, options: string): Part[] {
  const { datadir } = context.parameters;
  const index = binaryLogIndex(context, options);
  const log = optionValue(context, options, 'log_bin');
  const directories = DIRECTORY_OPTIONS.map(
    (name): Part => [name, resolve(datadir, optionValue(context, options, name) ?? '')],
  );
  const redo = resolve(
    datadir,
    optionValue(context, options, 'innodb_log_group_home_dir') ?? '',
    '#innodb_redo',
  );
  return [
    ...directories,
    ['redo_log', redo],
    ...(index ? [['log_bin_index', index] as const] : []),
    ...(log ? [['log_bin', dirname(resolve(datadir, log))] as const] : []),
  ];
}

/** A mount point without its volume is an empty directory. */
function isPresent(path: string): boolean {
  try {
    return !statSync(path).isDirectory() || readdirSync(path).some((name) => !FOREIGN_ENTRIES.includes(name));
  } catch {
    return false;
  }
}

function isElsewhere(datadir: string, path: string): boolean {
  const isInside = `${realpathSync(path)}${sep}`.startsWith(`${realpathSync(datadir)}${sep}`);
  return !isInside || statSync(path).dev !== statSync(datadir).dev;
}

function lineOf([source, path]: Part): string {
  return `${source} ${path}\n`;
}

function readList({ parameters }: Context): Part[] {
  const text = unlessAbsent(() => readFileSync(join(parameters.datadir, LIST), 'utf8')) ?? '';
  return [...text.matchAll(/^(\w+) (.+)$/gm)].map(([, source = '', path = '']) => [source, path]);
}
