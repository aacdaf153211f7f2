import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import type { ApplicationLogin } from '@holdfast/replication';
import { replaceFileSync } from '@holdfast/store/files';
import { lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import type { ClusterView } from './cluster-view.ts';
import { baselineStatement, carryOverStatements, secondLogin } from './login-settings.ts';
import { type Context, isManaged } from './parameters.ts';
import { REWIND_FUNCTIONS } from './remote-primary.ts';
import { endpointArguments, localEndpoint, query, type ServerStatus } from './server-status.ts';
import { name, text } from './sql-quoting.ts';

/** PostgreSQL's own number of SCRAM iterations. */
const ITERATIONS = 4096;
/** The comment on the role that owns the application's database. The login that was handed out last follows it. */
const MARK = 'created by holdfast; current login:';
const QUIET = `set log_statement = none; set log_min_duration_statement = -1; set log_min_duration_sample = -1;
  set log_min_error_statement = panic; set default_transaction_read_only = off; set statement_timeout = 0;`;

/** Gives a primary the replication role of the parameters. A restored backup may have an older password. */
export async function ensureReplicationRole(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  const { replication_user: user, replication_password: password } = context.parameters;
  if (!password || !isManaged(context) || facts.recovery || view.record?.primary !== view.node) return;
  // A fixed salt lets the server tell whether the password has changed.
  const verifier = scramVerifier(password, sha256(`${facts.system} ${user}`).subarray(0, 16));
  const marker = join(context.runFolder, `postgres-${context.instance}.role`);
  const state = sha256(`${verifier} ${view.record.promotions.at(-1)?.atMs}`).toString('hex');
  const isDoubted = view.reports.some(
    ({ refusedBy, trouble }) => refusedBy || /password/.test(trouble ?? ''),
  );
  if (!isDoubted && unlessAbsent(() => readFileSync(marker, 'utf8')) === state) return;
  const grant = `grant execute on function ${REWIND_FUNCTIONS.join(', ')} to ${name(user)}`;
  // The commit must not wait for a replica, which may be waiting for this password.
  await runScript(
    context,
    `set synchronous_commit = local; begin;
    ${unless(roleExists(user), `create role ${name(user)}`)}
    ${unless(
      `select from pg_authid where rolname = ${text(user)} and rolpassword = ${text(verifier)} and rolcanlogin`,
      `alter role ${name(user)} login replication password ${text(verifier)}; ${grant}`,
    )}
    commit;`,
  );
  replaceFileSync(marker, state, { mode: 0o600, flush: 'none' });
}

/** Creates a database and its owner, who gets the password until a login has been confirmed. @throws AgentError */
export async function createApplication(
  context: Context,
  database: string,
  password: string,
): Promise<ApplicationLogin> {
  const [own] = await applications(context);
  if (own && own.database !== database)
    throw new AgentError(`it was created with --database ${own.database}`);
  const { port } = localEndpoint(context);
  if (own?.login) return { ...own, port, isNew: false };
  const exists = `select from pg_database where datname = ${text(database)}`;
  if (!own && (await query(context, `select exists (${roleExists(database)}) or exists (${exists})`)) === 't')
    throw new AgentError(`a role or database ${database} exists already, and is left as it is`);
  await runScript(
    context,
    `begin;
    ${unless(roleExists(database), `create role ${name(database)} login`)}
    comment on role ${name(database)} is ${text(MARK)};
    alter role ${name(database)} password ${text(scramVerifier(password))};
    commit;
    ${unless(exists, `create database ${name(database)} owner ${name(database)} encoding 'UTF8' template template0`)}`,
  );
  return { database, login: database, port, isNew: true };
}

/**
 * Sets the password of the application's other login. A role has only one password, so two take turns, and clients can
 * change over at their own pace. Returns undefined if `db create` has made no application. @throws AgentError
 */
export async function nextLogin(context: Context, password: string): Promise<ApplicationLogin | undefined> {
  const [own] = await applications(context);
  if (!own?.login) return undefined;
  const { database } = own;
  const login = own.login === database ? secondLogin(database) : database;
  const sessions = await query(
    context,
    `select count(*) from pg_stat_activity where usename = ${text(login)}`,
  );
  if (sessions !== '0')
    throw new AgentError(
      `${sessions} sessions still use the login ${login}: move them to ${own.login} first`,
    );
  const isOwn = `select not exists (${roleExists(login)} and not pg_has_role(oid, ${text(database)}, 'member'))`;
  if ((await query(context, isOwn)) !== 't')
    throw new AgentError(`the role ${login} is in use for something else`);
  const carried = await carryOverStatements(context, { owner: database, current: own.login, next: login });
  await runScript(
    context,
    `begin;
    ${unless(roleExists(login), creationOf(login, database))}
    ${carried.join('\n')}
    alter role ${name(login)} login password ${text(scramVerifier(password))};
    commit;`,
  );
  return { database, login, port: localEndpoint(context).port, isNew: true };
}

/** Whatever the second login creates must belong to the owner. */
function creationOf(login: string, owner: string): string {
  return `create role ${name(login)} login in role ${name(owner)}; alter role ${name(login)} set role ${text(owner)}`;
}

/**
 * Gives the application of recovered data its present logins. Its earlier password may have been rotated because it
 * had leaked. Returns false if the present server cannot say, which must not prevent its restore. @throws AgentError
 */
export async function carryOverLogins(present: Context, recovered: Context): Promise<boolean> {
  const [earlier] = await applications(recovered);
  if (!earlier) return true;
  const known = await applications(present).catch(() => undefined);
  if (!known) return false;
  const [own] = known;
  if (!own?.login || own.database !== earlier.database) return true;
  const { database } = own;
  const second = secondLogin(database);
  const verifiers: Record<string, string | null> = JSON.parse(
    await query(
      present,
      `select json_object_agg(rolname, rolpassword) from pg_authid where rolname = ${text(database)}
        or rolname = ${text(second)} and pg_has_role(oid, ${text(database)}, 'member')`,
    ),
  );
  const isNew =
    second in verifiers && (await query(recovered, `select exists (${roleExists(second)})`)) === 'f';
  const settings = isNew
    ? await carryOverStatements(recovered, { owner: database, current: database, next: second })
    : [];
  const passwords = Object.entries(verifiers).map(
    ([login, verifier]) =>
      `alter role ${name(login)} password ${verifier === null ? 'null' : text(verifier)};`,
  );
  await runScript(
    recovered,
    `begin; ${isNew ? `${creationOf(second, database)};` : ''} ${[...settings, ...passwords].join('\n')}
    comment on role ${name(database)} is ${text(`${MARK}${own.login}`)}; commit;`,
  );
  return true;
}

/** Records that the operator has seen the password of a login. @throws AgentError */
export async function confirmLogin(context: Context, database: string, login: string): Promise<void> {
  const [own] = await applications(context);
  const baseline = own?.login ? await baselineStatement(context, database) : '';
  await runScript(
    context,
    `begin; ${baseline} comment on role ${name(database)} is ${text(`${MARK}${login}`)}; commit;`,
  );
}

export async function applications(context: Context): Promise<{ database: string; login: string }[]> {
  const rows = await query(
    context,
    `select json_agg(json_build_object('database', rolname, 'login', substr(note, ${MARK.length + 1})) order by oid)
    from pg_roles, shobj_description(oid, 'pg_authid') note where starts_with(note, ${text(MARK)})`,
  );
  return JSON.parse(rows || '[]');
}

/** Runs statements that must appear in neither the process list nor the server's log. @throws AgentError */
export async function runScript(context: Context, script: string): Promise<void> {
  const args = [
    ...endpointArguments(context),
    '-d',
    'postgres',
    '-XwAtq',
    '-v',
    'ON_ERROR_STOP=1',
    '-v',
    'VERBOSITY=terse',
  ];
  const timeoutMs = context.remainingMs / 2;
  const result = await runAsServerUser(context, 'psql', args, timeoutMs, { input: `${QUIET}\n${script}\n` });
  if (result.code !== 0) throw new AgentError(`cannot set up the roles: ${lastLine(result)}`);
}

/** Returns what PostgreSQL stores for a password (RFC 5803), so that the server never sees the password itself. */
export function scramVerifier(password: string, salt: Buffer = randomBytes(16)): string {
  const salted = pbkdf2Sync(password.normalize('NFKC'), salt, ITERATIONS, 32, 'sha256');
  const key = (label: string) => createHmac('sha256', salted).update(label).digest();
  const [stored, server] = [sha256(key('Client Key')), key('Server Key')].map((each) =>
    each.toString('base64'),
  );
  return `SCRAM-SHA-256$${ITERATIONS}:${salt.toString('base64')}$${stored}:${server}`;
}

export function sha256(data: string | Buffer): Buffer {
  return createHash('sha256').update(data).digest();
}

export function unless(rows: string, statement: string): string {
  return `select ${text(statement)} where not exists (${rows}) \\gexec`;
}

export function roleExists(role: string): string {
  return `select from pg_roles where rolname = ${text(role)}`;
}
