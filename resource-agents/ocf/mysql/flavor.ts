import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context, Flavor, Source, SqlClient } from '../../shared/mysql-family/flavor.ts';
import { NET_TIMEOUT_SECONDS, SEMI_SYNC_TIMEOUT_MS } from '../../shared/mysql-family/replication-state.ts';
import { quoted } from '../../shared/mysql-family/sql.ts';
import { serverProtection } from '../../shared/mysql-family/trusted-servers.ts';
import { seeding } from './clone.ts';
import { prepareInstallation, rejectForeignData } from './data-directory.ts';
import { countMissing } from './gtid-set.ts';
import {
  countErrant,
  ensureUniqueGtids,
  lostCommits,
  mayBeErrant,
  positionAtPromotion,
  positionWithEmpty,
  reconcileEmpty,
} from './lineage.ts';
import { persistedSettings, persistedValue, removePersistedOverrides } from './persisted-settings.ts';
import { type MysqlState, readState } from './read-state.ts';

/** The agent leaves other replication channels alone. */
const CHANNEL = "for channel ''";
/** Ends replication and deletes the relay log. */
const RESET = `stop replica ${CHANNEL}; reset replica all ${CHANNEL}`;
const PLUGINS = ['semisync_source', 'semisync_replica', 'mysql_clone', 'auth_socket'];
/** A replica skips the events that have its own server ID, so a primary has one that no replica has. */
const FIRST_PRIMARY_ID = 1_000_001;
/** Milliseconds allowed for a killed SQL thread to roll back. */
const ROLLBACK_MS = 10_000;
const SET_TIMEOUT = 'set global rpl_semi_sync_source_timeout';
const ALLOW_ADMINISTRATOR = 'set global super_read_only=off';

/** How the common code operates a MySQL server, version 8.0.27 or later. */
export const MYSQL: Flavor<MysqlState> = {
  name: 'mysql',
  server: 'mysqld',
  client: 'mysql',
  // The server initializes a directory only if all names in it begin with a dot.
  emptyMarker: '.holdfast-empty',
  optionGroups: ['mysqld', 'server'],
  rollbackOptions: [],
  keepsRelayLog: true,
  canInterruptCommits: false,
  privileges: [
    ...['replication slave', 'replication client', 'replication_slave_admin', 'backup_admin'],
    ...['select', 'reload', 'event', 'replication_applier'],
  ],
  statements: {
    waitForReplicas,
    acknowledge,
    startApplying: `start replica sql_thread ${CHANNEL}`,
    startReceiving: `start replica io_thread ${CHANNEL}`,
    stopReceiving: `stop replica io_thread ${CHANNEL}`,
    stopWrites: 'set global super_read_only=on',
    allowAdministrator: ALLOW_ADMINISTRATOR,
    listReplicas: 'show replicas',
    gtidWaitFunction: 'wait_for_executed_gtid_set',
    statusTable: 'performance_schema.global_status',
    eventTable:
      '(select event_schema as db, event_name as name, definer, status from information_schema.events) as e',
    tablespaceTable: 'information_schema.innodb_datafiles',
  },
  seeding,

  // `caching_sha2_password` needs TLS, for which the server creates a certificate by default.
  tlsArguments: ({ ca }) => (ca ? [`--ssl-ca=${ca}`, '--ssl-mode=VERIFY_IDENTITY'] : ['--ssl-mode=REQUIRED']),
  hasStoredCertificate,
  defaultCa: ({ parameters }) => [join(parameters.datadir, 'ca.pem')].find(existsSync),
  prepareInstallation,
  requiredOptions: () => [
    ...PLUGINS.map((name) => `--plugin-load-add=${name}.so`),
    // The plugins with the old names exclude those with the new ones.
    ...['master', 'slave'].map((name) => `--loose-rpl-semi-sync-${name}=OFF`),
    '--performance-schema=ON',
    '--super-read-only=ON',
    '--gtid-mode=ON',
    '--enforce-gtid-consistency=ON',
    '--log-replica-updates=ON',
    // Commits in another order would leave gaps in the GTID set.
    '--binlog-order-commits=ON',
    '--replica-preserve-commit-order=ON',
    '--skip-replica-start',
    '--relay-log-index=relay.index',
    // Relay log recovery discards the acknowledged transactions that a killed replica has not applied yet.
    '--relay-log-recovery=OFF',
    `--replica-net-timeout=${NET_TIMEOUT_SECONDS}`,
    '--rpl-semi-sync-source-enabled=OFF',
    '--rpl-semi-sync-source-wait-point=AFTER_SYNC',
    '--rpl-semi-sync-source-wait-no-replica=ON',
    '--rpl-semi-sync-source-wait-for-replica-count=1',
    `--rpl-semi-sync-source-timeout=${SEMI_SYNC_TIMEOUT_MS}`,
    '--rpl-semi-sync-replica-enabled=OFF',
  ],
  eventScheduler: (context, configured) => persistedValue(context, 'event_scheduler') ?? configured ?? 'on',
  enforceOptions: removePersistedOverrides,
  storedSettings: persistedSettings,
  prepareShutdown: stopReceiving,

  rejectForeignData,
  // The binary log lacks the GTIDs that a clone or a dump has brought, and only the server can read its own table.
  inspectStopped: () => ({ trouble: 'its position is unknown until the server runs' }),
  refusesPassword,
  prepareData: ensureUniqueGtids,

  readState,
  replicateFrom,
  async detach(context, sql, serverId, first) {
    await stopReceiving(context, sql);
    await sql.query(
      `${RESET}; ${waitForReplicas(false)}; set global server_id=${serverId}; ${ALLOW_ADMINISTRATOR}; ${first}`,
    );
  },

  includes: (positions, wanted) => countMissing(wanted, positions) === 0n,
  countErrant,
  mayBeErrant,
  reconcileEmpty,
  positionWithEmpty,
  lostCommits,
  planPromotion: (own, record) => ({
    serverId: FIRST_PRIMARY_ID + (record?.term ?? 0),
    since: positionAtPromotion(own),
    isFirst: true,
  }),
};

/** The certificate that the server has made for itself names no address, and expires after ten years. */
function hasStoredCertificate(context: Context): boolean {
  if (persistedValue(context, 'ssl_cert') !== undefined) return true;
  const path = join(context.parameters.datadir, 'server-cert.pem');
  try {
    return !new X509Certificate(readFileSync(path)).subject.includes('_Auto_Generated_');
  } catch {
    return false;
  }
}

function waitForReplicas(isOn: boolean): string {
  const steps = [
    `${SET_TIMEOUT}=${SEMI_SYNC_TIMEOUT_MS}`,
    `set global rpl_semi_sync_source_enabled=${isOn ? 'on' : 'off'}`,
  ];
  return (isOn ? steps : steps.reverse()).join('; ');
}

/** The policies LOW, MEDIUM and STRONG require a strength of 50, 75 and 100. */
async function refusesPassword(sql: SqlClient, password: string): Promise<boolean> {
  const { level = '0' } =
    await sql.query(`select field(max(variable_value), 'LOW', 'MEDIUM', 'STRONG') as level
    from performance_schema.global_variables
    where variable_name in ('validate_password.policy', 'validate_password_policy')`);
  if (level === '0') return false;
  const { strength } = await sql.query(
    `set session sql_log_off=1; select validate_password_strength(${quoted(password)}) as strength`,
  );
  return Number(strength) < 25 * (Number(level) + 1);
}

function acknowledge(isOn: boolean): string {
  return `set global rpl_semi_sync_replica_enabled=${isOn ? 'on' : 'off'}`;
}

async function replicateFrom(
  context: Context,
  sql: SqlClient,
  { address, acknowledges }: Source,
): Promise<void> {
  const { port, replication_user, replication_password } = context.parameters;
  const { ca } = serverProtection(context, address);
  const delay = await stopReceiving(context, sql);
  const source = [
    `source_host=${quoted(address)}`,
    `source_port=${port}`,
    `source_user=${quoted(replication_user)}`,
    `source_password=${quoted(replication_password)}`,
    'source_ssl=1',
    `source_ssl_verify_server_cert=${ca ? 1 : 0}`,
    `source_ssl_ca=${quoted(ca)}`,
    'source_auto_position=1',
    'source_connect_retry=1',
    // Without a limit. MySQL 8.4 gives up after 10 attempts by default.
    'source_retry_count=0',
    'source_heartbeat_period=2',
    `source_delay=${delay}`,
  ];
  const statements = [
    RESET,
    // Disabling semi-sync on a demoted primary takes a second, so that is left to its next monitor.
    `${SET_TIMEOUT}=cast(if(@@global.rpl_semi_sync_source_enabled, 0, ${SEMI_SYNC_TIMEOUT_MS}) as unsigned)`,
    acknowledge(acknowledges),
    `change replication source to ${source.join(', ')} ${CHANNEL}`,
    `start replica ${CHANNEL}`,
  ];
  await sql.query(statements.join('; '));
}

/**
 * Stops receiving, and kills a multithreaded applier that has begun a transaction whose end has not arrived. STOP
 * REPLICA and a shutdown would wait for that end for 60 s. Returns the replication delay, which a reset discards.
 */
async function stopReceiving(context: Context, sql: SqlClient): Promise<number> {
  const find = `select max(processlist_id) as id from performance_schema.replication_applier_status_by_coordinator
    join performance_schema.replication_connection_status using (channel_name)
    join performance_schema.threads on threads.thread_id = replication_applier_status_by_coordinator.thread_id
    where channel_name = '' and processing_transaction like '%:%'
      and not gtid_subset(processing_transaction, received_transaction_set)`;
  const readDelay = `select desired_delay as delay from performance_schema.replication_applier_configuration
    where channel_name = ''`;
  const { id = 'NULL', delay = 0 } = await sql.query(
    `stop replica io_thread ${CHANNEL}; ${find}; ${readDelay}`,
  );
  if (id !== 'NULL') {
    await sql.attempt(`kill ${BigInt(id)}`);
    await context.waitUntil(async () => !(await readState(sql)).upstream?.isApplying, ROLLBACK_MS);
  }
  return Number(delay);
}
