import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { replication } from '@holdfast/agent-sdk';
import type { Context } from './flavor.ts';
import { isReportedMissing } from './missing-files.ts';
import { startedOptions } from './pending-restart.ts';
import type { ReplicationState } from './server-state.ts';

/*
 * A filtered replica reaches the primary's GTID position without having its data, and still lacks that data once the
 * filter is gone. A file in its data directory therefore disqualifies it until it is rebuilt.
 */

const FILTERED = 'holdfast-filtered';
/** Prefix of the warning of a filtered replica. A promotion matches on this text. */
const LACKS_CHANGES = 'it may lack changes because of';
const FILTER_NAME = 'binlog-(?:do|ignore)|replicate-(?:do|ignore|wild|rewrite)|(?:slave|replica)-skip-err';
/** Matches the name of a filter that is set, which may follow `loose-` and the name of a connection. */
const FILTER_OPTION = new RegExp(
  String.raw`(?<=(?:^|\s)--(?:loose-)?(?:\w+\.)?)(?:${FILTER_NAME})[a-z-]*(?==(?!off\b)\S)`,
  'gi',
);

/** Returns the names of the filters among a configuration file's options and in the parameter `options`. */
export function configuredFilters({ parameters }: Context, fromFile: string): string[] {
  const names = `${fromFile}\n${parameters.options}`.replaceAll('_', '-').match(FILTER_OPTION) ?? [];
  return [...new Set(names.map((name) => name.replaceAll('-', '_')))];
}

/** Returns the running server's binary log filters. SHOW MASTER STATUS lists them too, but hangs while commits wait. */
export function logFilters(context: Context): string[] {
  return configuredFilters(context, startedOptions(context)).filter((name) => name.startsWith('binlog'));
}

/**
 * Returns the settings because of which this replica may lack changes, and remembers them.
 * @param primary the report of the primary that it is about to replicate from
 */
export function filterReason(
  context: Context,
  { upstream, filters }: ReplicationState,
  primary?: replication.CopyReport,
): string | undefined {
  const path = join(context.parameters.datadir, FILTERED);
  if (existsSync(path)) return readFileSync(path, 'utf8') || 'a filter';
  const own =
    upstream || primary
      ? [...new Set([...filters, ...configuredFilters(context, startedOptions(context))])]
      : [];
  const names =
    primary?.incomplete && !isReportedMissing(primary) ? [`a binary log filter on ${primary.node}`] : own;
  if (names.length === 0) return undefined;
  writeFileSync(path, names.join(', '), { flush: true });
  return names.join(', ');
}

/** Returns true if a report is that of a filtered replica. */
export function isReportedFiltered({ trouble }: replication.CopyReport): boolean {
  return trouble?.startsWith(LACKS_CHANGES) ?? false;
}

/** Returns the part of a report that names unsafe settings. A primary is `incomplete` if its binary log is. */
export function filterFlags(
  context: Context,
  state: ReplicationState,
  role: 'primary' | 'replica',
): Pick<replication.CopyReport, 'incomplete' | 'stalled' | 'trouble' | 'hazards'> {
  const reason = role === 'replica' ? filterReason(context, state) : undefined;
  if (reason !== undefined) {
    const trouble = `${LACKS_CHANGES} ${reason}: remove the setting, then rebuild this replica`;
    return { incomplete: true, stalled: true, trouble };
  }
  if (role === 'replica' && state.upstream?.isHeld) {
    const trouble =
      'an administrator has limited what it applies: run STOP REPLICA and START REPLICA to resume';
    return { incomplete: true, stalled: true, trouble };
  }
  if (role === 'replica' && state.upstream?.isDelayed)
    return { incomplete: true, stalled: true, trouble: 'it has a replication delay, so it cannot take over' };
  const configured = role === 'primary' ? configuredFilters(context, startedOptions(context)) : [];
  const names = [...new Set([...configured, ...state.filters, ...state.fallbacks, ...state.unsynced])];
  if (names.length === 0) return {};
  const trouble = `commits can be lost because of ${names.join(', ')}`;
  if (role === 'replica') return { trouble, hazards: [trouble] };
  return logFilters(context).length > 0 ? { incomplete: true, trouble } : { trouble };
}
