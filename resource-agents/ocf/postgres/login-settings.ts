import type { Context } from './parameters.ts';
import { query } from './server-status.ts';
import { name, text } from './sql-quoting.ts';

/*
 * PostgreSQL applies the settings of a role only to sessions that log in as that role, and not after SET ROLE (manual,
 * "ALTER ROLE"). The same holds for the attributes below. The other attributes and all privileges are those of the
 * current role, which is the owner for both logins. A copy of them would only outlive their revocation.
 */

/**
 * What belongs to a login and is not at its default. A setting's key is `DATABASE_OID NAME`, with 0 for all databases.
 */
type Properties = Readonly<Record<string, string>>;

/** Each login's properties at the last rotation. They tell on which of the two something has changed. */
type Baseline = Readonly<Record<string, Properties>>;

const MARK = 'second login of holdfast; at the last rotation: ';
/** The value that resets each attribute. */
const ATTRIBUTES: Properties = { limit: '-1', expiry: 'infinity', replication: 'false' };
/** The settings whose stored value is a list that is already quoted (GUC_LIST_QUOTE). */
const LISTS = /^(search_path|temp_tablespaces|(local|session)_preload_libraries)$/;

export function secondLogin(owner: string): string {
  return `${owner}_2`;
}

/**
 * Returns the statements that make the next login behave like the current one. What has been changed only on the next
 * login since the last rotation is kept. @throws AgentError
 */
export async function carryOverStatements(
  context: Context,
  { owner, current, next }: { readonly owner: string; readonly current: string; readonly next: string },
): Promise<string[]> {
  const [from, to] = [await propertiesOf(context, owner, current), await propertiesOf(context, owner, next)];
  const comment = await query(
    context,
    `select shobj_description(oid, 'pg_authid') from pg_roles where rolname = ${text(secondLogin(owner))}`,
  );
  const baseline: Baseline = comment.startsWith(MARK) ? JSON.parse(comment.slice(MARK.length)) : {};
  const databases: Properties = JSON.parse(
    await query(context, 'select json_object_agg(oid, datname) from pg_database'),
  );
  return Object.keys({ ...from, ...to }).flatMap((key) => {
    const isKept =
      to[key] !== baseline[next]?.[key] && from[key] === baseline[current]?.[key] && !locksOut(key, to[key]);
    const wanted = isKept ? to[key] : locksOut(key, from[key]) ? undefined : from[key];
    if (wanted === to[key]) return [];
    const [database = '', setting] = key.split(' ');
    if (setting === undefined)
      return `alter role ${name(next)} ${attribute(key, wanted ?? ATTRIBUTES[key] ?? '')};`;
    const scope = database === '0' ? '' : `in database ${name(databases[database] ?? '')}`;
    // Whatever the second login creates must belong to the owner.
    const value = wanted ?? (key === '0 role' && next !== owner ? owner : undefined);
    return `alter role ${name(next)} ${scope} ${assignment(setting, value)};`;
  });
}

/** Returns the statement that records the properties of both logins for the next rotation. @throws AgentError */
export async function baselineStatement(context: Context, owner: string): Promise<string> {
  const second = secondLogin(owner);
  const baseline: Baseline = {
    [owner]: await propertiesOf(context, owner, owner),
    [second]: await propertiesOf(context, owner, second),
  };
  return `comment on role ${name(second)} is ${text(`${MARK}${JSON.stringify(baseline)}`)};`;
}

async function propertiesOf(context: Context, owner: string, login: string): Promise<Properties> {
  const found = await query(
    context,
    `select json_object_agg(key, value) from pg_roles r, lateral (
      select setdatabase || ' ' || lower(split_part(item, '=', 1)), substr(item, strpos(item, '=') + 1)
        from pg_db_role_setting, unnest(setconfig) item where setrole = r.oid
      union all select 'limit', rolconnlimit::text
      union all select 'expiry', to_json(rolvaliduntil at time zone 'UTC') #>> '{}'
      union all select 'replication', rolreplication::text) own(key, value)
    where rolname = ${text(login)} and value is not null`,
  );
  const entries = Object.entries(JSON.parse(found || '{}') as Properties);
  const isDefault = ([key, value]: readonly [string, string]) =>
    value === (key === '0 role' ? owner : ATTRIBUTES[key]);
  return Object.fromEntries(entries.filter((each) => !isDefault(each)));
}

/** Returns true for a value with which an operator retires a login. The rotation puts that login into use again. */
function locksOut(key: string, value: string | undefined): boolean {
  if (value === undefined) return false;
  return key === 'limit' ? value === '0' : key === 'expiry' && !(Date.parse(`${value}Z`) > Date.now());
}

function attribute(key: string, value: string): string {
  if (key === 'limit') return `connection limit ${Number(value)}`;
  if (key === 'expiry') return `valid until ${text(value === 'infinity' ? value : `${value}Z`)}`;
  return value === 'true' ? 'replication' : 'noreplication';
}

function assignment(setting: string, value: string | undefined): string {
  if (value === undefined) return `reset ${name(setting)}`;
  const elements = LISTS.test(setting) ? [...value.matchAll(/"((?:[^"]|"")*)"|[^\s,]+/g)] : [];
  const values = elements.map(([bare, quoted]) => quoted?.replaceAll('""', '"') ?? bare.toLowerCase());
  return `set ${name(setting)} = ${(values.length > 0 ? values : [value]).map(text).join(', ')}`;
}
