import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import {
  commonState,
  isVariableOn,
  SEMI_SYNC_TIMEOUT_MS,
  upstreamOf,
} from '../../shared/mysql-family/replication-state.ts';
import type { ReplicationState } from '../../shared/mysql-family/server-state.ts';
import { countBehind, isOriginal, newestOf, positionOf } from './gtid.ts';

/** The state of a MariaDB server. Its `gtid` is the last GTID of each replication domain. */
export interface MariadbState extends ReplicationState {
  readonly binlogState: string;
  /** The last GTID of each domain that arrived by replication (`gtid_slave_pos`). */
  readonly applied: string;
  /** The domain in which the server writes (`gtid_domain_id`). */
  readonly domain: string;
}

/** Conditions for the safe values of server variables. SHOW SLAVE STATUS lists the other filters. */
const SAFE_VALUES = {
  filters: { slave_skip_errors: "in ('OFF', '')", replicate_events_marked_for_skip: "= 'REPLICATE'" },
  fallbacks: {
    rpl_semi_sync_master_timeout: `>= ${SEMI_SYNC_TIMEOUT_MS}`,
    rpl_semi_sync_master_wait_no_slave: '= 1',
  },
  unsynced: { sync_binlog: '= 1', innodb_flush_log_at_trx_commit: 'in (1, 3)' },
};
const UNSAFE_COLUMNS = Object.entries(SAFE_VALUES).map(([column, conditions]) => {
  const names = Object.entries(conditions).map(
    ([name, safe]) => `if(@@global.${name} ${safe}, null, '${name}')`,
  );
  return `concat_ws(' ', ${names.join(', ')}) as ${column}`;
});
const STATE_QUERY = `
select @@global.read_only as is_read_only, @@global.gtid_binlog_state as binlog_state,
  @@global.gtid_binlog_pos as binlog_end, @@global.gtid_slave_pos as applied,
  @@global.rpl_semi_sync_master_enabled as waits, @@global.rpl_semi_sync_slave_enabled as acknowledges,
  (select variable_value from information_schema.global_status
    where variable_name = 'RPL_SEMI_SYNC_MASTER_CLIENTS') as acknowledging,
  (select variable_value from information_schema.global_status
    where variable_name = 'RPL_SEMI_SYNC_MASTER_WAIT_SESSIONS') as waiting,
  @@global.gtid_domain_id as domain, ${UNSAFE_COLUMNS.join(', ')},
  exists (select 1 from mysql.event) as has_events, coalesce(@@global.ssl_cert, '') as certificate_file,
  (select max(id) from information_schema.processlist where command = 'Slave_IO') as io_thread,
  (select max(id) from information_schema.processlist where command = 'Slave_SQL') as sql_thread;
show slave status;`;
/** Waits for the lock that a commit holds until it has synced the binary log. */
const AWAIT_SYNC = 'show master status';
const SYNC_TIMEOUT_MS = 2000;

/** Queries a server's replication state, after running the statements in `before`. @throws AgentError */
export async function readState(sql: SqlClient, before = ''): Promise<MariadbState> {
  const row = await sql.query(`${before}${STATE_QUERY}`);
  const common = commonState(row);
  const { binlog_state: binlogState = '', binlog_end = '', applied = '', domain = '0' } = row;
  const names = (list = '') => list.match(/\w+/g) ?? [];
  const gtid = newestOf(binlog_end, applied);
  const position = positionOf(binlogState, gtid, domain);
  const upstream = upstreamOf(row, row.Gtid_IO_Pos ?? '');
  return {
    ...common,
    position,
    gtid,
    binlogState,
    applied,
    domain,
    isOriginal: isOriginal(position, gtid, applied),
    // A write on the replica takes a sequence number, and must not pass for the primary's transaction with that number.
    unapplied: countBehind(applied, upstream?.received ?? ''),
    filters: [...names(row.filters), ...common.filters],
    fallbacks: names(row.fallbacks),
    unsynced: names(row.unsynced),
    waits: isVariableOn(row.waits),
    acknowledging: Number(row.acknowledging ?? 0),
    waiting: Number(row.waiting ?? 0),
    acknowledges: isVariableOn(row.acknowledges),
    upstream,
  };
}

/**
 * Returns true once the GTID position that was last read is on disk. The position includes a commit that is blocked by
 * a full or hung disk, which crash recovery discards.
 */
export async function isPositionDurable(sql: SqlClient): Promise<boolean> {
  // The server cannot end a blocked statement, so one in each monitor would use up its connections.
  const { blocked } = await sql.query(
    `select count(*) as blocked from information_schema.processlist where info = '${AWAIT_SYNC}'`,
  );
  if (blocked !== '0') return false;
  return sql.query(AWAIT_SYNC, SYNC_TIMEOUT_MS).then(
    () => true,
    () => false,
  );
}
