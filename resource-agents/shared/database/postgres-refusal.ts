import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandResult } from '@holdfast/agent-sdk';
import { runAsServerUser, type ServerContext } from './server-programs.ts';
import { toleranceMs } from './slow-servers.ts';

/** Errors that show that the server hangs or has lost its storage, which another node would cure. */
const BROKEN = /timeout expired|could not (open|read|write|access|stat) |Input\/output error/;
/** Exit codes of psql. */
const PSQL = { statementFailed: 1, connectionFailed: 2 };

/** The options that keep a monitor's statements out of the server's log. They need a superuser. */
export const UNLOGGED_OPTIONS = [
  'log_statement=none',
  'log_duration=off',
  'log_min_duration_statement=-1',
  'log_disconnections=off',
]
  .map((each) => `-c ${each}`)
  .join(' ');

/** Runs `pg_isready`, which needs no login. @param where the arguments that name the socket and the port */
export function pingServer(context: ServerContext, where: readonly string[]): Promise<CommandResult> {
  const seconds = Math.ceil(toleranceMs(context) / 1000) + 1;
  // By default it names a database after the system user, and the server would log each call as an error.
  const args = ['-q', '-t', String(seconds), '-d', 'postgres', ...where];
  return runAsServerUser(context, 'pg_isready', args, (seconds + 4) * 1000);
}

/** Returns true if psql has failed because a working server has refused the login or the statement. */
export async function isRefusal(
  context: ServerContext,
  { code, stderr }: CommandResult,
  where: readonly string[],
): Promise<boolean> {
  if (BROKEN.test(stderr) || !existsSync(join(context.parameters.pgdata, 'global/pg_control'))) return false;
  if (code === PSQL.statementFailed) return true;
  return code === PSQL.connectionFailed && (await pingServer(context, where)).code === 0;
}
