import { accessSync, constants, readdirSync, readFileSync, statSync } from 'node:fs';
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

/** Where packages have the programs of each version: Debian, PostgreSQL's own for Red Hat, SUSE, Alpine. */
const PLACES = [
  { parent: 'usr/lib/postgresql', name: /^([\d.]+)$/, part: 'bin' },
  { parent: 'usr', name: /^pgsql-([\d.]+)$/, part: 'bin' },
  { parent: 'usr/lib', name: /^postgresql([\d.]+)$/, part: 'bin' },
  { parent: 'usr/libexec', name: /^postgresql([\d.]+)$/, part: '' },
] as const;

/** Facts needed to run the programs of a server. */
export type ServerContext = AgentContext<{
  readonly pgdata: Parameter<string>;
  readonly bindir: Parameter<string | undefined>;
  readonly user: Parameter<string>;
}>;

/** Runs a PostgreSQL program as the server's user. @throws NotInstalledError, ArgumentError */
export async function asServer(
  context: ServerContext,
  program: string,
  args: readonly string[],
  timeoutMs = 10_000,
  more: Identity & Pick<CommandOptions, 'env'> = {},
): Promise<CommandResult> {
  const identity = await identityOf(context);
  // Since version 15 they look there for .pgpass and certificates, and the daemon's is that of root.
  const env = { ...(identity.uid === undefined ? {} : { HOME: undefined }), ...more.env };
  const options = { ...identity, ...more, env, cwd: '/', timeoutMs };
  return context.run(join(programFolder(context), program), args, options);
}

/** User and group of the server; PostgreSQL refuses to run as root. @throws ArgumentError */
export async function identityOf(context: ServerContext): Promise<Identity> {
  if (process.getuid?.() !== 0) return {};
  const { user } = context.parameters;
  // Once by `id`, which knows every source of users, and then from the data directory, which it owns.
  try {
    const { uid, gid } = statSync(join(context.parameters.pgdata, 'PG_VERSION'));
    if (uid !== 0) return { uid, gid };
  } catch {
    // There is no data directory yet.
  }
  const { uid, gid } = await identityOfUser(user);
  return { uid, gid };
}

/** All groups of the server's user, for what goes on running: its key may belong to `ssl-cert`. */
export async function allGroups(context: ServerContext): Promise<Identity> {
  const { uid } = await identityOf(context);
  // The owner of the data directory need have no entry among this host's users.
  const known = uid === undefined ? undefined : await identityOfUser(String(uid)).catch(() => undefined);
  return known === undefined ? {} : { groups: known.groups };
}

/** The last thing a program said, without the advice that is indented below it. */
export function lastLine(result: Pick<CommandResult, 'stdout' | 'stderr'>): string {
  const lines = (result.stderr.trim() || result.stdout.trim()).split('\n');
  return lines.findLast((line) => !/^\s/.test(line)) ?? '';
}

/** Folder of the programs. `root`: that of the filesystem. @throws NotInstalledError */
export function programFolder(context: ServerContext, root = '/'): string {
  const { bindir, pgdata } = context.parameters;
  const candidates =
    bindir === undefined
      ? [...versionFolders(pgdata, root), ...(context.environment.PATH ?? '').split(':')]
      : [bindir];
  const found = candidates.find((folder) => folder !== '' && isExecutable(join(folder, 'pg_ctl')));
  if (found !== undefined) return found;
  throw new NotInstalledError(`there is no pg_ctl in ${bindir ?? 'the usual folders: set bindir'}`);
}

/** The folder for the version of the data directory; for none yet, all, newest first. */
function versionFolders(pgdata: string, root: string): string[] {
  const wanted = versionOf(pgdata);
  const installed = PLACES.flatMap(({ parent, name, part }) =>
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

/** Undefined: the data directory is new, damaged, or on a filesystem that is not mounted here. */
export function versionOf(pgdata: string): string | undefined {
  try {
    return /^[\d.]+$/.exec(readFileSync(join(pgdata, 'PG_VERSION'), 'utf8').trim())?.[0];
  } catch {
    return undefined;
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
