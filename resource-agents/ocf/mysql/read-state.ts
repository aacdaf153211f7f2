import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import {
  commonState,
  FATAL_READ_ERROR,
  INCIDENT_ERROR,
  SEMI_SYNC_TIMEOUT_MS,
  upstreamOf,
} from '../../shared/mysql-family/replication-state.ts';
import type { ReplicationState, Upstream } from '../../shared/mysql-family/server-state.ts';
import { countMissing, positionOf } from './gtid-set.ts';

const ER_SERVER_SOURCE_FATAL_ERROR_READING_BINLOG = 13_114;
const ER_REPLICA_INCIDENT = 13_119;

/** The state of a MySQL server. Its `gtid` is `gtid_executed`. */
export interface MysqlState extends ReplicationState {
  readonly uuid: string;
  /** UUID of the source to which the IO thread last connected. */
  readonly sourceUuid: string | undefined;
}

/** Tests for the safe values of server variables. SHOW REPLICA STATUS lists the other filters. */
const SAFE_VALUES = {
  filters: { replica_skip_errors: (value) => value === 'OFF' || value === '' },
  fallbacks: {
    rpl_semi_sync_source_timeout: (value) => Number(value) >= SEMI_SYNC_TIMEOUT_MS,
    rpl_semi_sync_source_wait_no_replica: (value) => value === 'ON',
  },
  unsynced: {
    sync_binlog: (value) => value === '1',
    innodb_flush_log_at_trx_commit: (value) => value === '1',
  },
} satisfies Record<string, Record<string, (value: string) => boolean>>;

/** Reads the variables from a table, because a server that the cluster did not start may lack the plugins. */
const STATE_QUERY = `
select @@global.read_only as is_read_only, @@global.server_uuid as uuid,
  replace(@@global.gtid_executed, '\\n', '') as gtid,
  (select json_objectagg(lower(variable_name), variable_value) from (
    select * from performance_schema.global_variables where variable_name like 'rpl_semi_sync%'
      or variable_name in ('replica_skip_errors', 'sync_binlog', 'innodb_flush_log_at_trx_commit')
    union all select * from performance_schema.global_status where variable_name like 'rpl_semi_sync%'
  ) as variables) as variables,
  exists (select 1 from information_schema.events) as has_events, coalesce(@@global.ssl_cert, '') as certificate_file,
  (select max(thread_id) from (
    select channel_name, thread_id from performance_schema.replication_applier_status_by_coordinator
    union all select channel_name, thread_id from performance_schema.replication_applier_status_by_worker
      where worker_id = 0
  ) as appliers where channel_name = '') as sql_thread;
select thread_id as io_thread, replace(received_transaction_set, '\\n', '') as received
  from performance_schema.replication_connection_status where channel_name = '';
show replica status for channel '';`;

/** Queries a server's replication state, after running the statements in `before`. @throws AgentError */
export async function readState(sql: SqlClient, before = ''): Promise<MysqlState> {
  const row = await sql.query(`${before}${STATE_QUERY}`);
  const common = commonState(row);
  const { gtid = '', uuid = '', received = '' } = row;
  const variables: Record<string, string | undefined> = JSON.parse(row.variables ?? '{}');
  const unsafe = (kind: keyof typeof SAFE_VALUES) =>
    Object.entries(SAFE_VALUES[kind]).flatMap(([name, isSafe]) =>
      isSafe(variables[name] ?? '') ? [] : name,
    );
  const waits = variables.rpl_semi_sync_source_enabled === 'ON';
  const upstream = upstreamOf(row, received);
  return {
    ...common,
    position: positionOf(gtid, uuid),
    gtid,
    uuid,
    sourceUuid: row.Source_UUID,
    isOriginal: gtid === '',
    unapplied: countMissing(received, [gtid]),
    filters: [...unsafe('filters'), ...common.filters],
    // The agent itself shortens the timeout of a demoted primary.
    fallbacks: waits && !common.isWritable ? [] : unsafe('fallbacks'),
    unsynced: unsafe('unsynced'),
    waits,
    acknowledging: Number(variables.rpl_semi_sync_source_clients ?? 0),
    waiting: Number(variables.rpl_semi_sync_source_wait_sessions ?? 0),
    acknowledges: variables.rpl_semi_sync_replica_enabled === 'ON' && upstream?.isReceiving === true,
    upstream: upstream && { ...upstream, error: commonErrorNumber(upstream) },
  };
}

/** MySQL reports the errors that a rebuild repairs under numbers of its own. */
function commonErrorNumber({ error }: Upstream): number {
  if (error === ER_SERVER_SOURCE_FATAL_ERROR_READING_BINLOG) return FATAL_READ_ERROR;
  return error === ER_REPLICA_INCIDENT ? INCIDENT_ERROR : error;
}
