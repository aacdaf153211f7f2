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
  await correct(context, sql, { privileges: context.flavor.privileges, isWritable: true, isNew: true });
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

/** An anonymous account that was created since the server's start still hides the replication user. */
async function denialRemedy(sql: SqlClient): Promise<string> {
  const { accounts } =
    await sql.query(`select coalesce(group_concat(concat(quote(''), '@', quote(host))), '') as accounts
    from mysql.user where user = '' and host not in ('%', '', 'localhost')`);
  return accounts ? `drop the anonymous account ${accounts}` : 'check replication_password';
}

async function correct(
  context: Context,
  sql: SqlClient,
  {
    privileges,
    isWritable,
    isNew,
  }: { readonly privileges: readonly string[]; readonly isWritable: boolean; readonly isNew?: true },
): Promise<void> {
  const { account, password, grant } = clausesOf(context);
  const { present, hidden } = await readHosts(context, sql);
  const outdated =
    !isNew && (await isDenied(context))
      ? [account, ...present.map((host) => clausesOf(context, host).account)]
      : [];
  const statements = [
    ...(context.flavor.privileges.every((each) => privileges.includes(each)) ? [] : [grant]),
    ...hidden
      .map((host) => clausesOf(context, host))
      .flatMap((each) => [`create user if not exists ${each.account} ${password}`, each.grant]),
    ...outdated.map((each) => `alter user ${each} ${password}`),
  ];
  if (statements.length === 0) return;
  const { allowAdministrator, stopWrites } = context.flavor.statements;
  await sql
    .query(`${allowAdministrator}; set session sql_log_bin=0, lock_wait_timeout=5; ${statements.join('; ')}`)
    .finally(() => isWritable || sql.query(stopWrites));
}

/**
 * Returns the hosts for which the user has an account of its own, and those that need one. The server takes the account
 * with the most specific host, even if it has no user name, and `mariadb-install-db` creates such an account.
 */
async function readHosts(
  { parameters }: Context,
  sql: SqlClient,
): Promise<Record<'present' | 'hidden', string[]>> {
  const hostsOf = (user: string) => `(select coalesce(group_concat(host), '') from mysql.user
    where user = ${quoted(user)} and host not in ('%', '', 'localhost'))`;
  const row = await sql.query(
    `select ${hostsOf(parameters.replication_user)} as own, ${hostsOf('')} as anonymous`,
  );
  const [present = [], anonymous = []] = [row.own, row.anonymous].map((list) =>
    list ? list.split(',') : [],
  );
  return { present, hidden: anonymous.filter((host) => !present.includes(host)) };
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

function clausesOf(
  { parameters, flavor }: Context,
  host = '%',
): Record<'account' | 'password' | 'grant', string> {
  const account = `${quoted(parameters.replication_user)}@${quoted(host)}`;
  return {
    account,
    password: `identified by ${quoted(parameters.replication_password)}`,
    grant: `grant ${flavor.privileges.join(', ')} on *.* to ${account}`,
  };
}
