import { createHash } from 'node:crypto';
import { ownAddress } from './addresses.ts';
import { type Context, readRunFile, type SqlClient, writeRunFile } from './flavor.ts';
import { quoted, RefusedError, Sql, TooManyConnectionsError } from './sql.ts';

/*
 * Each server corrects its own copy of the user, outside the binary log. A logged change could wait for the very
 * replicas that it has to let in, and would block every login meanwhile.
 */

/** The digest of the password that the running server has been given. */
const APPLIED = '.account';

/** Makes the next `updateUser` look at the account. A server may have been off while the password changed. */
export function forgetUser(context: Context): void {
  writeRunFile(context, APPLIED, '');
}

/** Creates the user on a new primary, or corrects what is wrong with it. @throws AgentError */
export async function ensureUser(context: Context, sql: SqlClient): Promise<void> {
  const privileges = await readPrivileges(context, sql);
  if (privileges.length > 0) return correct(context, sql, { privileges, isWritable: true });
  const { account, password, grant } = clausesOf(context);
  await sql.query(`create user if not exists ${account} ${password}; ${grant}`);
}

/** Applies the parameter once after each change. An administrator's own change is not undone. @throws AgentError */
export async function updateUser(context: Context, sql: SqlClient, isWritable: boolean): Promise<void> {
  const digest = createHash('sha256').update(context.parameters.replication_password).digest('hex');
  if (readRunFile(context, APPLIED) === digest) return;
  const privileges = await readPrivileges(context, sql);
  // A replica receives the user from the primary.
  if (privileges.length === 0 && !isWritable) return;
  await (privileges.length === 0
    ? ensureUser(context, sql)
    : correct(context, sql, { privileges, isWritable }));
  writeRunFile(context, APPLIED, digest);
}

/** Returns why other servers could not connect to this one, if there is a reason. @throws AgentError */
export async function userProblem(context: Context, sql: SqlClient): Promise<string | undefined> {
  if ((await readPrivileges(context, sql)).length > 0)
    return (await isDenied(context))
      ? `the server denies access to replication_user: ${await denialRemedy(sql)}`
      : undefined;
  return (await context.flavor.refusesPassword?.(sql, context.parameters.replication_password))
    ? "the server's password policy refuses replication_password: choose a stronger one"
    : undefined;
}

/**
 * The server takes the account with the most specific host, even if it has no user name. `mariadb-install-db` creates
 * such an account for its own host, from which the replication user then cannot log in.
 */
async function denialRemedy(sql: SqlClient): Promise<string> {
  const { accounts } =
    await sql.query(`select coalesce(group_concat(concat(quote(''), '@', quote(host))), '') as accounts
    from mysql.user where user = '' and host not in ('%', '', 'localhost')`);
  return accounts ? `drop the anonymous account ${accounts}` : 'check replication_password';
}

async function correct(
  context: Context,
  sql: SqlClient,
  { privileges, isWritable }: { readonly privileges: readonly string[]; readonly isWritable: boolean },
): Promise<void> {
  const { account, password, grant } = clausesOf(context);
  const statements = [
    ...(context.flavor.privileges.every((each) => privileges.includes(each)) ? [] : [grant]),
    ...((await isDenied(context)) ? [`alter user ${account} ${password}`] : []),
  ];
  if (statements.length === 0) return;
  const { allowAdministrator, stopWrites } = context.flavor.statements;
  await sql
    .query(`${allowAdministrator}; set session sql_log_bin=0, lock_wait_timeout=5; ${statements.join('; ')}`)
    .finally(() => isWritable || sql.query(stopWrites));
}

/** A user without any privilege has `usage`, so the list is empty only if the user does not exist. */
async function readPrivileges(context: Context, sql: SqlClient): Promise<string[]> {
  const { names = '' } = await sql.query(`select coalesce(lower(group_concat(privilege_type)), '') as names
    from information_schema.user_privileges where grantee = ${quoted(clausesOf(context).account)}`);
  return names === '' ? [] : names.split(',');
}

/** Connects as another node would. */
async function isDenied(context: Context): Promise<boolean> {
  try {
    await new Sql(context, ownAddress(context)).query('select 1 as one');
    return false;
  } catch (error) {
    if (error instanceof RefusedError && !(error instanceof TooManyConnectionsError)) return true;
    throw error;
  }
}

function clausesOf({ parameters, flavor }: Context): Record<'account' | 'password' | 'grant', string> {
  const account = `${quoted(parameters.replication_user)}@'%'`;
  return {
    account,
    password: `identified by ${quoted(parameters.replication_password)}`,
    grant: `grant ${flavor.privileges.join(', ')} on *.* to ${account}`,
  };
}
