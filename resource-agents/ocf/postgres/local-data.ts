import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { disposableKinds, type LocalData } from '@holdfast/replication';
import { recentFacts } from '../../shared/database/rehearsal.ts';
import { AUTO_CONF } from './auto-conf.ts';
import { mainFile, settingsIn } from './configuration-files.ts';
import type { Context } from './parameters.ts';
import { sha256 } from './roles.ts';
import { readServerStatus, type ServerStatus } from './server-status.ts';
import { ownSettings } from './server-tls.ts';
import { isReservedSetting } from './setting-checks.ts';
import { isMemberSlot } from './slot-names.ts';
import { unloggedFiles, unloggedTables } from './unlogged-tables.ts';

/** The settings that only a standby uses, and those with which the agent keeps its own records. */
const NOT_OF_A_PRIMARY = new RegExp(
  '^(holdfast\\..*|restore_command|archive_cleanup_command|(recovery|max_standby|wal_receiver)_\\w+|' +
    'hot_standby_feedback|sync_replication_slots)$',
);
/** The pause between two searches for rows while the same unlogged tables have pages. */
const STEADY_SECONDS = 30;

/**
 * Returns what this server has that replication does not carry, for a report.
 * @param isUrgent no query is run, so unlogged tables that have just got their first pages have no names yet
 */
export async function recentLocalData(
  context: Context,
  status: ServerStatus,
  isUrgent: boolean,
): Promise<LocalData[]> {
  const files = filesAtRisk(context, status);
  if (files.length === 0) return localData(context, status, []);
  const path = join(context.runFolder, `postgres-${context.instance}.rehearsal-unlogged`);
  const key = sha256(files.join()).toString('hex');
  const { localData: found } = await recentFacts(
    { path, key, isUrgent, steadySeconds: STEADY_SECONDS },
    async () => ({
      localData: tablesAsData(await unloggedTables(context, files)),
    }),
  );
  return localData(context, status, found ?? tablesAsData(['their names are not known yet']));
}

/** Returns the same as of now, for a command that is about to demote the primary. @throws AgentError */
export async function presentLocalData(context: Context): Promise<LocalData[]> {
  const status = await readServerStatus(context);
  return localData(
    context,
    status,
    tablesAsData(await unloggedTables(context, filesAtRisk(context, status))),
  );
}

/** Returns whether a stopped primary may have unlogged rows or slots that are not disposable. */
export function mayHaveLocalData({ parameters: { pgdata, disposable } }: Context): boolean {
  const kinds = disposableKinds(disposable);
  const hasSlots = readdirSync(join(pgdata, 'pg_replslot')).some((name) => !isMemberSlot(name));
  return (
    (hasSlots && !kinds.includes('replication-slots')) ||
    (!kinds.includes('unlogged-tables') && unloggedFiles(pgdata).length > 0)
  );
}

function filesAtRisk({ parameters }: Context, { recovery }: ServerStatus): string[] {
  const isDisposable = disposableKinds(parameters.disposable).includes('unlogged-tables');
  return recovery || isDisposable ? [] : unloggedFiles(parameters.pgdata);
}

function tablesAsData(names: readonly string[]): LocalData[] {
  return names.map((name) => ({ kind: 'unlogged-tables', name }));
}

function localData(context: Context, status: ServerStatus, tables: readonly LocalData[]): LocalData[] {
  const disposable = disposableKinds(context.parameters.disposable);
  const all = [...tables, ...clientSlots(status), ...alteredSettings(context, status)];
  return all.filter(({ kind }) => !disposable.includes(kind));
}

/**
 * Returns the slots of subscribers, and of programs such as Barman that are streaming the WAL. A logical slot that a
 * former primary has kept is no copy of the primary's, even if it has the same name.
 */
function clientSlots({ recovery, slots }: ServerStatus): LocalData[] {
  return slots.all
    .filter(({ name, temporary, restart }) => !isMemberSlot(name) && !temporary && restart !== null)
    .filter(({ physical, active, synced }) => (physical ? active || recovery : synced || !recovery))
    .map(({ name }) => ({ kind: 'replication-slots', name }));
}

/** Returns the settings of ALTER SYSTEM. On a primary, one that only repeats postgresql.conf is none to lose. */
function alteredSettings(context: Context, { recovery, slots }: ServerStatus): LocalData[] {
  const forTls = ownSettings(context);
  const isAgents = ([name, value]: readonly [string, string]) =>
    isReservedSetting(name) ||
    NOT_OF_A_PRIMARY.test(name) ||
    forTls.includes(name) ||
    (name === 'max_slot_wal_keep_size' && value === slots.ownLimit) ||
    (name === 'synchronized_standby_slots' && value.split(',').every(isMemberSlot));
  const altered = [...new Map(settingsIn(join(context.parameters.pgdata, AUTO_CONF)))].filter(
    (each) => !isAgents(each),
  );
  const main = new Map(recovery || altered.length === 0 ? [] : settingsIn(mainFile(context)));
  return altered
    .filter(([name, value]) => main.get(name) !== value)
    .map(([name, value]) => ({ kind: 'settings', name, digest: sha256(value).toString('hex').slice(0, 8) }));
}
