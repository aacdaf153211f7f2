import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentContext, Parameter } from '@holdfast/agent-sdk';
import { identityOf, type ServerContext } from './server-programs.ts';

/** Configuration root on Debian and Ubuntu, which has VERSION/NAME/postgresql.conf for each server. */
const DEBIAN_DIRECTORY = '/etc/postgresql';
/** Maximum length of a Unix socket path without the terminating NUL; see unix(7). */
const SOCKET_PATH_LENGTH = 107;
const COMMON_SOCKET_DIRECTORY = '/var/run/postgresql';

type ConfiguredContext = ServerContext & AgentContext<{ readonly config: Parameter<string | undefined> }>;
type DirectoryContext = ConfiguredContext &
  AgentContext<{
    readonly port: Parameter<number>;
    readonly socket_directory: Parameter<string | undefined>;
  }>;

/** Returns the postgresql.conf to use, or undefined if the server can find the file by itself. */
export function configurationFile(
  { parameters }: ConfiguredContext,
  debian = DEBIAN_DIRECTORY,
): string | undefined {
  const { config, pgdata } = parameters;
  if (config !== undefined) return config;
  if (existsSync(join(pgdata, 'postgresql.conf'))) return undefined;
  // Patroni renames the package's file to postgresql.base.conf, and includes it in its own.
  const base = (file: string) => file.replace(/conf$/, 'base.conf');
  return listOrNone(debian)
    .flatMap((version) => listOrNone(join(debian, version)).map((name) => join(debian, version, name)))
    .map((directory) => join(directory, 'postgresql.conf'))
    .find(
      (file) => (dataDirectoryIn(file) ?? dataDirectoryIn(base(file))) === pgdata.replace(/(?<=.)\/+$/, ''),
    );
}

/** Returns the Unix socket directory: by default the data directory, unless that path is too long. */
export function socketDirectory({ parameters }: DirectoryContext): string {
  const { pgdata, port, socket_directory: given } = parameters;
  if (given !== undefined) return given;
  return `${pgdata}/.s.PGSQL.${port}`.length > SOCKET_PATH_LENGTH ? COMMON_SOCKET_DIRECTORY : pgdata;
}

/** Creates the socket directory if it is missing, as it is after each boot when it is under /run. */
export async function makeSocketDirectory(context: DirectoryContext): Promise<void> {
  const directory = socketDirectory(context);
  if (existsSync(directory)) return;
  mkdirSync(directory, { recursive: true, mode: 0o755 });
  const { uid, gid } = await identityOf(context);
  if (uid !== undefined) await context.runChecked('chown', [`${uid}:${gid}`, directory]);
}

function dataDirectoryIn(file: string): string | undefined {
  try {
    return /^\s*data_directory\s*=?\s*'([^']*)'/m.exec(readFileSync(file, 'utf8'))?.[1];
  } catch {
    return undefined;
  }
}

function listOrNone(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
