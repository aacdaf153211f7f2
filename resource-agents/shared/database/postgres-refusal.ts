import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandResult } from '@holdfast/agent-sdk';
import { type Login, PSQL, sqlStateOf } from './postgres-errors.ts';
import { runAsServerUser, type ServerContext } from './server-programs.ts';
import { toleranceMs } from './slow-servers.ts';

/** The SQLSTATEs of failing storage, which another node would cure: system errors, corruption and a full disk. */
const BROKEN = /^(58...|XX00[12]|53100)$/;
/** For other errors of a file, the server uses the SQLSTATE of a missing privilege or none. It names the file. */
const DATA_FILE = /\b(global\/\w|base\/\d|pg_(tblspc|xact|wal|subtrans|multixact)\/\w)/;
/** The message is libpq's own, and psql runs in the C locale. */
const NO_ANSWER = 'timeout expired';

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

/**
 * Returns a value if psql has failed because a working server has refused the login or the statement.
 * @param result of a run `WITH_SQLSTATE`
 */
export async function refusalOf(
  context: ServerContext,
  result: CommandResult,
  login: Login,
): Promise<{ readonly sqlState: string | undefined } | undefined> {
  const { code, stderr } = result;
  const hasData = existsSync(join(context.parameters.pgdata, 'global/pg_control'));
  if (!hasData || stderr.includes(NO_ANSWER) || DATA_FILE.test(stderr)) return undefined;
  const where = ['-h', login.socket, '-p', login.port, '-U', login.user];
  const hasAnswered =
    code === PSQL.statementFailed ||
    (code === PSQL.connectionFailed && (await pingServer(context, where)).code === 0);
  if (!hasAnswered) return undefined;
  const sqlState = await sqlStateOf(context, result, login);
  return BROKEN.test(sqlState ?? '') ? undefined : { sqlState };
}
