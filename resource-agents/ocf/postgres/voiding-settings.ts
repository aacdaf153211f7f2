import type { Context } from './parameters.ts';

/** The settings that decide whether an acknowledged commit survives the loss of a server. */
export interface Durability {
  readonly fsync: string;
  /** Each value of `synchronous_commit`. `scope` is empty for the server, or else such as ` for role app`. */
  readonly commits: readonly { readonly value: string; readonly scope: string }[];
}

/**
 * Selects `Durability.commits` as JSON, given `files` (`pg_file_settings`). A setting for the agent's own role or
 * database hides the server's value, which is then taken from the files.
 */
export const COMMIT_SETTINGS = `select json_agg(json_build_object('value', value, 'scope', scope) order by scope) from (
  select case when source not in ('global', 'database', 'user', 'database user') then setting else coalesce((select
      f.setting from files f where f.name = s.name order by seqno desc limit 1), boot_val) end as value, '' as scope
    from pg_settings s where name = 'synchronous_commit'
  union all select split_part(item, '=', 2), ' for ' || coalesce('role ' || rolname, 'all roles')
      || coalesce(' in database ' || datname, '')
    from pg_db_role_setting cross join unnest(setconfig) item left join pg_roles r on r.oid = setrole
      left join pg_database d on d.oid = setdatabase
    where item like 'synchronous_commit=%'
  union all select subsynccommit, ' for subscription ' || subname from pg_subscription where subenabled) scopes`;

/** A report is a node attribute, so it cannot name every role of a large database. */
const MAX_NAMED = 5;

/** Returns one sentence for each setting that voids the guarantee of synchronous replication. */
export function voidingSettings({ parameters }: Context, { fsync, commits }: Durability): string[] {
  if (parameters.synchronous === 'off') return [];
  const unsafe = commits
    .filter(({ value }) => /^(off|local|false|no|0|remote_write)$/i.test(value))
    .slice(0, MAX_NAMED)
    .map(({ value, scope }) => {
      const effect = /^remote_write$/i.test(value)
        ? 'a power failure can lose commits on the standbys'
        : 'commits do not wait for a standby';
      return `synchronous_commit is ${value}${scope}, so ${effect}`;
    });
  return fsync === 'off' ? ['fsync is off, so a power failure loses commits', ...unsafe] : unsafe;
}
