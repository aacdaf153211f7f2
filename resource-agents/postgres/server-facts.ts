import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type replication } from '@holdfast/agent-sdk';
import { asServer, lastLine } from '../database/server-programs.ts';
import { ORDERED_SETTINGS } from './ordered-settings.ts';
import type { Context } from './parameters.ts';
import { RESTART_SETTINGS, type RestartSetting } from './pending-restart.ts';
import { SLOT_FACTS, type SlotFacts } from './slot-facts.ts';
import { walPosition } from './wal-position.ts';

/** A standby as the primary sees it. */
export interface ConnectedStandby {
  readonly name: string;
  /** `streaming`, `catchup`, `backup` ... */
  readonly state: string;
  /** End of what it has on its disk. */
  readonly flushed: string;
  /** The replication slot that it uses. */
  readonly slot: string | null;
}

/** State of a server that answers. */
export interface ServerFacts {
  readonly recovery: boolean;
  /** End of what it has on its disk, in bytes. */
  readonly at: string;
  readonly segment: string;
  /** Identifier of the database. */
  readonly system: string;
  /** False while a standby still reads what it has itself. */
  readonly complete: boolean;
  readonly receiving: boolean;
  /** Replay is paused, by a DBA or because the primary has higher `ordered` settings. */
  readonly paused: boolean;
  /** Present values of the settings that must not be lower than the primary's. */
  readonly ordered: Readonly<Record<string, number>>;
  /** Process that receives from the primary; 0: none. */
  readonly receiver: number;
  /** Bytes that the primary had and this standby has not applied. */
  readonly lag: string;
  /** Age of the newest applied transaction. Milliseconds. */
  readonly ageMs: number;
  readonly conninfo: string;
  readonly names: string;
  /** `synchronous_commit`: with `off` and `local` commits wait for no standby, whatever `names` has. */
  readonly commits: string;
  readonly standbys: readonly ConnectedStandby[] | null;
  readonly restartSettings: readonly RestartSetting[] | null;
  readonly slots: SlotFacts;
  /** Timeline of the last completed checkpoint. */
  readonly checkpointTimeline: number;
}

const FACTS = `with files as materialized (select lower(name) as name, setting, error, seqno, sourcefile
  from pg_file_settings)
select json_build_object(
  'recovery', r,
  'at', case when r then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
    else pg_current_wal_flush_lsn() end - '0/0'::pg_lsn || '',
  'system', (select system_identifier from pg_control_system()) || '',
  'segment', pg_size_bytes(current_setting('wal_segment_size')) || '',
  'complete', not r or pg_last_wal_receive_lsn() is not null or exists (select from pg_stat_activity
    where backend_type = 'startup' and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')),
  'receiving', exists (select from pg_stat_wal_receiver where status = 'streaming'),
  'paused', case when r then pg_is_wal_replay_paused() else false end,
  'ordered', json_build_object(${Object.keys(ORDERED_SETTINGS).map((name) => `'${name}', current_setting('${name}')::integer`)}),
  'receiver', coalesce((select pid from pg_stat_wal_receiver), 0),
  'lag', coalesce((select greatest(latest_end_lsn - pg_last_wal_replay_lsn(), 0) from pg_stat_wal_receiver), 0) || '',
  'ageMs', coalesce(round(extract(epoch from clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000), 0),
  'conninfo', current_setting('primary_conninfo'),
  'names', current_setting('synchronous_standby_names'),
  'commits', current_setting('synchronous_commit'),
  'restartSettings', (${RESTART_SETTINGS}),
  'slots', (${SLOT_FACTS}),
  'checkpointTimeline', (select timeline_id from pg_control_checkpoint()),
  'standbys', (select json_agg(json_build_object('name', application_name, 'state', state,
    'slot', (select min(slot_name::text) from pg_replication_slots where active_pid = pid),
    'flushed', coalesce(flush_lsn, '0/0') - '0/0'::pg_lsn || '')) from pg_stat_replication)
) from pg_is_in_recovery() r`;

/** Asks the server on this machine. @throws AgentError when it does not answer */
export async function askServer(context: Context): Promise<ServerFacts> {
  return JSON.parse(await query(context, FACTS)) as ServerFacts;
}

/** Runs a statement on the server of this machine. @throws AgentError */
export async function query(context: Context, statement: string, timeoutMs = 10_000): Promise<string> {
  const { port, socket } = listeningOf(context);
  const where = ['-h', socket, '-p', port, '-U', context.parameters.user, '-d', 'postgres'];
  // Limits that somebody has set for everybody would count against the cluster.
  const env = { PGOPTIONS: '-c statement_timeout=0 -c lock_timeout=0', PGCONNECT_TIMEOUT: '5' };
  const result = await asServer(context, 'psql', [...where, '-XAtqc', statement], timeoutMs, { env });
  if (result.code === 0) return result.stdout.trim();
  throw new AgentError(`the server does not answer: ${lastLine(result)}`);
}

/**
 * End of what may have been acknowledged before commits waited for standbys. The checkpointer tells all others whether
 * they have to wait, and reads its settings only between its writes: while it is busy there is no such end.
 */
export async function writtenWithoutWait(context: Context): Promise<bigint | undefined> {
  const isAttentive = `exists (select from pg_stat_activity where backend_type = 'checkpointer'
    and wait_event in ('CheckpointerMain', 'CheckpointWriteDelay'))`;
  const end = await query(context, `select pg_current_wal_flush_lsn() - '0/0'::pg_lsn where ${isAttentive}`);
  return end === '' ? undefined : BigInt(end);
}

/** End of what a standby has, where a promotion would leave its history. Undefined: it still reads its log. */
export async function readEnd(context: Context): Promise<bigint | undefined> {
  const waits = `exists (select from pg_stat_activity where backend_type = 'startup'
    and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval'))`;
  const end = await query(context, `select pg_last_wal_replay_lsn() - '0/0'::pg_lsn where ${waits}`);
  return end === '' ? undefined : BigInt(end);
}

/** Port and folder of the socket of the server that runs here, from its own lock file. */
export function listeningOf({ parameters }: Context): { readonly port: string; readonly socket: string } {
  const lines = readLines(join(parameters.pgdata, 'postmaster.pid'));
  return { port: lines[3]?.trim() || '5432', socket: lines[4]?.trim() || 'localhost' };
}

/** True if the files of a copy are those of a standby, whether it runs or not. */
export function isStandby({ parameters }: Context): boolean {
  return existsSync(join(parameters.pgdata, 'standby.signal'));
}

/** Makes a standby of the copy in a folder, from its next start on. */
export function becomeStandby(folder: string): void {
  const signal = join(folder, 'standby.signal');
  // Never through a link: the folder is the server's, and this process is root.
  if (!existsSync(signal)) writeFileSync(signal, '', { flag: 'wx' });
}

/** Position of the copy behind these facts. */
export function positionOf(context: Context, facts: ServerFacts): replication.DataPosition | undefined {
  return walPosition(context.parameters.pgdata, facts, BigInt(facts.at));
}

function readLines(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8').split('\n');
  } catch {
    return [];
  }
}
