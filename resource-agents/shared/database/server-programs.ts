import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AgentContext,
  type CommandOptions,
  type CommandResult,
  type Identity,
  identityOfUser,
  NotInstalledError,
  type Parameter,
} from '@holdfast/agent-sdk';
import { isExecutable } from '@holdfast/executor/host';
import { serverEnvironment } from './server-environment.ts';

/** Locations of each version's binaries in the Debian, PGDG Red Hat, SUSE and Alpine packages. */
const BINARY_LOCATIONS = [
  { parent: 'usr/lib/postgresql', name: /^([\d.]+)$/, part: 'bin' },
  { parent: 'usr', name: /^pgsql-([\d.]+)$/, part: 'bin' },
  { parent: 'usr/lib', name: /^postgresql([\d.]+)$/, part: 'bin' },
  { parent: 'usr/libexec', name: /^postgresql([\d.]+)$/, part: '' },
] as const;

/** The agent context needed to run PostgreSQL programs. */
export type ServerContext = AgentContext<{
  readonly pgdata: Parameter<string>;
  readonly bindir: Parameter<string | undefined>;
  readonly user: Parameter<string>;
}>;

/** Runs a PostgreSQL program as the server's user. @throws NotInstalledError, ArgumentError */
export async function runAsServerUser(
  context: ServerContext,
  program: string,
  args: readonly string[],
  timeoutMs = 10_000,
  more: Identity & Pick<CommandOptions, 'env' | 'input'> = {},
): Promise<CommandResult> {
  const identity = await identityOf(context);
  // Unset HOME, which is root's: since version 15, libpq looks there for .pgpass and certificates.
  const env = {
    ...serverEnvironment(context),
    // The output is parsed. Holdfast's daemon sets this too, but another caller of the agent may not.
    LC_ALL: 'C',
    ...(identity.uid === undefined ? {} : { HOME: undefined }),
    ...more.env,
  };
  const options = { ...identity, ...more, env, cwd: '/', timeoutMs };
  return context.run(join(programDirectory(context), program), args, options);
}

/** Returns the user and group to run as, since PostgreSQL refuses to run as root. @throws ArgumentError */
export async function identityOf(context: ServerContext): Promise<Identity> {
  if (process.getuid?.() !== 0) return {};
  const { user } = context.parameters;
  // Use the owner of the data directory. If there is none yet, look the user up with `id`, which knows every user
  // database.
  try {
    const { uid, gid } = statSync(join(context.parameters.pgdata, 'PG_VERSION'));
    if (uid !== 0) return { uid, gid };
  } catch {
    // There is no data directory yet.
  }
  const { uid, gid } = await identityOfUser(user);
  return { uid, gid };
}

/** Returns the supplementary groups for the server process, whose TLS key may belong to `ssl-cert`. */
export async function allGroups(context: ServerContext): Promise<Identity> {
  const { uid } = await identityOf(context);
  // The owner of the data directory may have no passwd entry on this host.
  const known = uid === undefined ? undefined : await identityOfUser(String(uid)).catch(() => undefined);
  return known === undefined ? {} : { groups: known.groups };
}

/** Returns a program's last line of output, skipping the indented hints and libpq's remark below it. */
export function lastLine(result: Pick<CommandResult, 'stdout' | 'stderr'>): string {
  const lines = (result.stderr.trim() || result.stdout.trim()).split('\n');
  return lines.findLast((line) => !/^(\s|password retrieved from file)/.test(line)) ?? '';
}

/**
 * Finds the directory of the binaries. `root` is the file system root, and `version` that of the data.
 * @throws NotInstalledError
 */
export function programDirectory(
  context: ServerContext,
  root = '/',
  version = versionOf(context.parameters.pgdata),
): string {
  const { bindir } = context.parameters;
  const candidates =
    bindir === undefined
      ? [...versionDirectories(version, root), ...(context.environment.PATH ?? '').split(':')]
      : [bindir];
  const found = candidates.find((directory) => directory !== '' && isExecutable(join(directory, 'pg_ctl')));
  if (found !== undefined) return found;
  throw new NotInstalledError(`cannot find pg_ctl in ${bindir ?? 'the standard directories: set bindir'}`);
}

/** Returns the newest version of a client program. Debian's wrapper in PATH takes longer than the program itself. */
export function newestProgram(name: string): string {
  return (
    versionDirectories(undefined, '/')
      .map((directory) => join(directory, name))
      .find(isExecutable) ?? name
  );
}

/** Returns the binary directories for the data directory's version or, if that is unknown, all, newest first. */
export function versionDirectories(wanted: string | undefined, root = '/'): string[] {
  const installed = BINARY_LOCATIONS.flatMap(({ parent, name, part }) =>
    namesIn(join(root, parent)).flatMap((each) => {
      const version = name.exec(each)?.[1];
      return version === undefined ? [] : [{ version, folder: join(root, parent, each, part) }];
    }),
  );
  return installed
    .filter(({ version }) => wanted === undefined || version === wanted)
    .sort((a, b) => Number(b.version) - Number(a.version))
    .map(({ folder }) => folder);
}

/** Reads PG_VERSION. Returns undefined if the data directory is new, damaged or not mounted. */
export function versionOf(pgdata: string): string | undefined {
  try {
    return /^[\d.]+$/.exec(readFileSync(join(pgdata, 'PG_VERSION'), 'utf8').trim())?.[0];
  } catch {
    return undefined;
  }
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/** A cache: the monitors of one process need not look a home directory up again. */
const homes = new Map<number, string>();

/** Returns the home directory of a user, or undefined if it has none. */
export async function homeOf(context: ServerContext, uid: number): Promise<string | undefined> {
  const home = homes.get(uid) ?? (await context.run('getent', ['passwd', `${uid}`])).stdout.split(':')[5];
  if (home) homes.set(uid, home);
  return home || undefined;
}
