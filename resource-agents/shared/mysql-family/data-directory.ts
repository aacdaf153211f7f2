import { appendFileSync, chownSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { AgentError, type Identity, identityOfUser, NotInstalledError } from '@holdfast/agent-sdk';
import { isExecutable } from '@holdfast/executor/host';
import { dataEntries } from '../database/set-aside.ts';
import { KILLED_CODE } from '../processes/run-tool.ts';
import type { Context } from './flavor.ts';

const DIRECTORIES = ['/usr/sbin', '/usr/bin', '/usr/libexec', '/usr/local/bin', '/usr/local/sbin'];
/** Sibling directories of `bindir` in a tarball installation. */
const PARTS = ['bin', 'scripts'];

export function logFile({ parameters }: Context): string {
  return parameters.logfile ?? `${parameters.datadir.replace(/\/+$/, '')}.log`;
}

/** Returns the path of the marker file for a data directory without user data. */
export function emptyMark(context: Context): string {
  return join(context.parameters.datadir, context.flavor.emptyMarker);
}

/** Returns true if the data directory is marked as having no user data. */
export function isEmpty(context: Context): boolean {
  return existsSync(emptyMark(context));
}

/** Marks the data directory as holding real data. */
export function markPopulated(context: Context): void {
  for (const mark of [unfinishedMark(context), emptyMark(context)]) rmSync(mark, { force: true });
}

/** Treats an empty database as real data once an administrator has written to it, so that seeding cannot erase that. */
export function keepIfWritten(context: Context, gtid: string): void {
  if (gtid !== '' && isEmpty(context) && !isUnfinished(context)) markPopulated(context);
}

/** Marks the data directory as being seeded. Its contents are disposable until that completes. */
export function markSeeding(context: Context): void {
  writeFileSync(unfinishedMark(context), '');
}

/** Returns true if the data directory has a database on which a server can start. */
export function hasDatabase(context: Context): boolean {
  return existsSync(join(context.parameters.datadir, 'mysql')) && !isUnfinished(context);
}

/** Initializes an empty database unless one exists. @throws AgentError if the directory has other files */
export async function makeEmptyDatabase(context: Context): Promise<void> {
  const { datadir, socket } = context.parameters;
  if (hasDatabase(context)) return;
  const files = dataEntries(datadir);
  // Do not hide a missing mount by initializing an empty database in its place.
  if (files.length > 0 && !isUnfinished(context))
    throw new AgentError(
      `${datadir} is not empty but contains no database: empty it, or mount the correct file system`,
    );
  for (const each of files) rmSync(join(datadir, each), { recursive: true, force: true });
  const identity = await identityOf(context);
  makeDirectory(datadir, identity);
  // Avoid /tmp, which may be shared with servers that have the same pid in other containers.
  const temporary = dirname(socket);
  makeDirectory(temporary, identity);
  // The markers below are written before the installation, so that an interrupted one can be discarded.
  for (const mark of [emptyMark(context), unfinishedMark(context)]) writeFileSync(mark, '');
  const { program, args, script } = await context.flavor.prepareInstallation(context);
  const options = [`--datadir=${datadir}`, `--tmpdir=${temporary}`, ...userOption(context), ...args];
  const { code, stdout, stderr } = await context.run(
    findProgram(context, program),
    ['--no-defaults', ...options],
    { timeoutMs: context.remainingMs },
  );
  if (script) rmSync(script, { force: true });
  appendFileSync(logFile(context), stdout + stderr);
  if (code !== 0) {
    const end =
      code === KILLED_CODE
        ? 'was killed, or needs a longer timeout of the start'
        : `exited with status ${code}`;
    const reason = installationProblem(`${stderr}${stdout}`) ?? `${program} ${end}`;
    throw new AgentError(`cannot initialize a database in ${datadir}: ${reason}; see ${logFile(context)}`);
  }
  rmSync(unfinishedMark(context), { force: true });
}

/** Extracts the error from the output of an installation, preferring the server's to a script's. */
export function installationProblem(output: string): string | undefined {
  return (/\[ERROR\] *(.+)/.exec(output) ?? /FATAL ERROR: *(.+)/.exec(output))?.[1];
}

/** Marks the data directory as empty again, after a failed first promotion. */
export function markEmpty(context: Context): void {
  writeFileSync(emptyMark(context), '');
}

/** Returns the server's system user. If the agent is not root, the server runs as the agent's user. */
export async function identityOf(context: Context): Promise<Identity> {
  return process.getuid?.() === 0 ? identityOfUser(context.parameters.user) : {};
}

/** Returns the option that makes a server which root starts run as its system user. */
export function userOption({ parameters }: Context): string[] {
  return process.getuid?.() === 0 ? [`--user=${parameters.user}`] : [];
}

/** Creates a directory owned by the server's user, unless it exists. */
export function makeDirectory(path: string, { uid, gid }: Identity): void {
  if (existsSync(path)) return;
  mkdirSync(path, { recursive: true, mode: 0o755 });
  if (uid !== undefined && gid !== undefined) chownSync(path, uid, gid);
}

/** Finds a program of the database, preferring the installation in `bindir`. @throws NotInstalledError */
export function findProgram(context: Context, name: string): string {
  const { bindir } = context.parameters;
  const usual = [...(context.environment.PATH ?? '').split(':'), ...DIRECTORIES];
  // Distribution packages install the server and the client programs in different directories.
  const beside = bindir ? [bindir, ...PARTS.map((part) => join(bindir, '..', part))] : [];
  const directories = bindir && name === context.flavor.server ? [bindir] : [...beside, ...usual];
  const find = (each: string) =>
    directories
      .map((directory) => join(directory, each))
      .filter(isAbsolute)
      .find(isExecutable);
  const found = find(name);
  if (found) return found;
  const mysql = name === 'mariadbd' ? find('mysqld') : undefined;
  if (mysql) throw new NotInstalledError(`${mysql} is a MySQL server: use ocf:holdfast:mysql`);
  throw new NotInstalledError(`cannot find ${name} in ${bindir ?? 'the standard directories'}`);
}

export function isInstalled(context: Context, name: string): boolean {
  try {
    findProgram(context, name);
    return true;
  } catch {
    return false;
  }
}

function unfinishedMark(context: Context): string {
  return `${emptyMark(context)}.unfinished`;
}

function isUnfinished(context: Context): boolean {
  return isEmpty(context) && existsSync(unfinishedMark(context));
}
