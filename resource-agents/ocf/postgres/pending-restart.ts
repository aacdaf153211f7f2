import type { replication } from '@holdfast/agent-sdk';
import { HOT_STANDBY_LIMITS } from './hot-standby-limits.ts';

/** A setting that only a restart can change, and whose running value may differ from the configured one. */
export interface RestartSetting {
  readonly name: string;
  readonly running: string;
  /** The value in the configuration files, or the default if they have none. */
  readonly configured: string;
  /** `pg_settings.source` of the running value. */
  readonly source: string;
  /** Whether PostgreSQL found a different value in the files, after converting units. */
  readonly differs: boolean;
}

/**
 * Selects the `RestartSetting`s as JSON, given `files` (`pg_file_settings`). Unlike `pg_settings.pending_restart`, that
 * view does not depend on a reload. It lists a setting that was removed from the files as an error without a name.
 */
export const RESTART_SETTINGS = `with refused as (select coalesce(name, lower(split_part(error, '"', 2))) as name
    from files where error is not null)
  select json_agg(json_build_object('name', s.name, 'running', s.setting, 'source', s.source,
    'configured', coalesce((select f.setting from files f where f.name = lower(s.name) order by seqno desc limit 1),
      s.boot_val, ''),
    'differs', lower(s.name) in (select name from refused)))
  from pg_settings s
  where s.context = 'postmaster' and (s.source = 'command line' or lower(s.name) in (select name from refused))`;

/** Extensions may keep credentials in their settings, and every user of `db status` sees the report. */
const SECRET = /password|passphrase|secret|token|key/i;

/**
 * Builds the part of a report that lists the settings with a pending restart.
 *
 * @param options the resource's `options` parameter, which overrides the files at every start
 */
export function pendingRestartOf(
  settings: readonly RestartSetting[],
  options: string,
): Pick<replication.CopyReport, 'pendingRestart' | 'primaryFirst'> {
  const pending = settings.filter((each) => isPending(each, options));
  if (pending.length === 0) return {};
  const texts = pending.map(({ name, configured }) => (SECRET.test(name) ? name : `${name}=${configured}`));
  const isLowered = pending.some(
    (each) => isHotStandbyLimit(each) && Number(each.configured) < Number(each.running),
  );
  return { pendingRestart: texts.sort(), ...(isLowered ? { primaryFirst: true } : {}) };
}

function isPending(setting: RestartSetting, options: string): boolean {
  const { name, running, configured, source, differs } = setting;
  // A command-line value is pending only if the agent set it, to raise a limit to the primary's value.
  if (source === 'command line')
    return (
      isHotStandbyLimit(setting) && !isInOptions(name, options) && Number(configured) !== Number(running)
    );
  // Ignore automatic values (0 or -1) and relative paths: the server resolves them at startup, so they always differ.
  if (source === 'override' && !/^[/1-9]/.test(configured)) return false;
  return differs;
}

function isHotStandbyLimit({ name }: RestartSetting): boolean {
  return Object.hasOwn(HOT_STANDBY_LIMITS, name);
}

/** Returns true if the resource's `options` parameter sets the given setting. */
export function isInOptions(name: string, options: string): boolean {
  if (name === 'max_connections' && /(^|\s)-N/.test(options)) return true;
  return options.toLowerCase().replaceAll('-', '_').includes(`${name}=`);
}
