import { hash } from 'node:crypto';
import { join } from 'node:path';
import {
  admittedAddresses,
  type Peers,
  rememberedPeers,
  rememberPeers,
  writeServerFile,
} from '../database/peers.ts';
import { readIfPresent } from '../processes/run-files.ts';
import { ownAddress } from './addresses.ts';
import { type Context, readRunFile, type SqlClient, writeRunFile } from './flavor.ts';
import type { PrimaryParts } from './semi-sync.ts';
import type { ReplicationState } from './server-state.ts';
import { offeredTls } from './server-tls.ts';
import { quoted, RefusedError, Sql, TooManyConnectionsError } from './sql.ts';

/*
 * Each server corrects its own copy of the user, outside the binary log. A logged change could wait for the very
 * replicas that it has to let in, and would block every login meanwhile. The user has an account for each address of a
 * node, and its account for any host is locked while all of these are known.
 */

/** The digest of the password and the addresses that the running server has been given. */
const APPLIED = '.account';
/** The addresses for which the agent has created accounts, which it may therefore drop. */
const CREATED = 'holdfast-accounts';

/** The privileges of the user's accounts, by host. An account without any has `usage`. */
type Accounts = ReadonlyMap<string, readonly string[]>;

/** Makes the next `admitPeers` look at the accounts. A server may have been off while the password changed. */
export function forgetUser(context: Context): void {
  writeRunFile(context, APPLIED, '');
}

/** Creates the user on a new primary, or corrects what is wrong with it. @throws AgentError */
export async function ensureUser(context: Context, sql: SqlClient): Promise<void> {
  const accounts = await readAccounts(context, sql);
  if (accounts.size > 0) return correct(context, sql, accounts, true);
  const { account, password, grant } = clausesOf(context);
  await sql.query(`create user if not exists ${account} ${password}; ${grant}`);
  await correct(context, sql, new Map([['%', context.flavor.privileges]]), true);
}

/**
 * Applies the password and the nodes' addresses once after each change. An administrator's own change is not undone.
 * @throws AgentError
 */
export async function admitPeers(
  context: Context,
  { sql, board, addresses }: PrimaryParts,
  state: ReplicationState,
): Promise<void> {
  const [published, reports] = await Promise.all([
    addresses.announce(offeredTls(context, state)),
    board.reports(),
  ]);
  const reporting = reports.map(({ node }) => node);
  const peers = await rememberPeers(context, context.parameters.datadir, published, reporting);
  const digest = hash(
    'sha256',
    JSON.stringify([context.parameters.replication_password, hostsOf(peers), admittedAddresses(peers)]),
  );
  if (readRunFile(context, APPLIED) === digest) return;
  if (state.isWritable) await ensureUser(context, sql);
  else {
    const accounts = await readAccounts(context, sql);
    // A replica receives the user from the primary.
    if (accounts.size === 0) return;
    await correct(context, sql, accounts, false);
  }
  writeRunFile(context, APPLIED, digest);
}

/** Returns why other servers could not connect to this one, if there is a reason. @throws AgentError */
export async function userProblem(context: Context, sql: SqlClient): Promise<string | undefined> {
  if ((await readAccounts(context, sql)).size > 0)
    return (await isDenied(context))
      ? 'the server denies access to replication_user: check replication_password'
      : undefined;
  return (await context.flavor.refusesPassword?.(sql, context.parameters.replication_password))
    ? "the server's password policy refuses replication_password: choose a stronger one"
    : undefined;
}

async function correct(
  context: Context,
  sql: SqlClient,
  accounts: Accounts,
  isWritable: boolean,
): Promise<void> {
  const { datadir } = context.parameters;
  const peers = rememberedPeers(datadir);
  const hosts = [...new Set([...hostsOf(peers), ownAddress(context)])];
  const created = readIfPresent(join(datadir, CREATED))?.split('\n') ?? [];
  const stale = created.filter((host) => accounts.has(host) && !hosts.includes(host));
  const kept = [...accounts.keys()].filter((host) => !stale.includes(host));
  const isOutdated = await isDenied(context);
  const lacksPrivileges = (host: string) =>
    context.flavor.privileges.some((each) => !accounts.get(host)?.includes(each));
  const of = (host: string) => clausesOf(context, host);
  const statements = [
    ...hosts
      .filter((host) => !accounts.has(host))
      .map((host) => `create user if not exists ${of(host).account} ${of(host).password}`),
    ...[...hosts, ...kept.filter((host) => host === '%')]
      .filter(lacksPrivileges)
      .map((host) => of(host).grant),
    ...(isOutdated ? kept : []).map((host) => `alter user ${of(host).account} ${of(host).password}`),
    ...stale.map((host) => `drop user if exists ${of(host).account}`),
    `alter user if exists ${of('%').account} account ${admittedAddresses(peers) ? 'lock' : 'unlock'}`,
  ];
  const { allowAdministrator, stopWrites } = context.flavor.statements;
  await sql
    .query(`${allowAdministrator}; set session sql_log_bin=0, lock_wait_timeout=5; ${statements.join('; ')}`)
    .finally(() => isWritable || sql.query(stopWrites));
  if (created.join() !== hosts.join()) writeServerFile(datadir, CREATED, hosts.join('\n'));
}

/** An account for the loopback address would also take the logins from the host's other users. */
function hostsOf(peers: Peers): string[] {
  const all = [...peers.values()].flatMap(({ sources }) => sources);
  return [...new Set(all)].filter((each) => !/^(127\.|::1$)/.test(each)).sort();
}

async function readAccounts({ parameters }: Context, sql: SqlClient): Promise<Accounts> {
  const { list = '' } =
    await sql.query(`select coalesce(group_concat(concat(host, '=', lower(privilege_type))), '') as list
    from mysql.user join information_schema.user_privileges
      on cast(grantee as binary) = cast(concat('''', user, '''@''', host, '''') as binary)
    where user = ${quoted(parameters.replication_user)} and host <> 'localhost'`);
  const pairs = list
    .split(',')
    .filter(Boolean)
    .map((each) => each.split('='));
  const groups = Map.groupBy(pairs, ([host = '']) => host);
  return new Map([...groups].map(([host, all]) => [host, all.map(([, name = '']) => name)]));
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
