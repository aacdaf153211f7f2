import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ArgumentError, replication } from '@holdfast/agent-sdk';
import { FOREIGN_ENTRIES } from '../../shared/database/set-aside.ts';
import type { Context, Flavor, Source, SqlClient } from '../../shared/mysql-family/flavor.ts';
import { setAsideBinaryLogs } from '../../shared/mysql-family/rebuild.ts';
import { NET_TIMEOUT_SECONDS, SEMI_SYNC_TIMEOUT_MS } from '../../shared/mysql-family/replication-state.ts';
import { quoted } from '../../shared/mysql-family/sql.ts';
import { serverProtection } from '../../shared/mysql-family/trusted-servers.ts';
import { expiryOptions } from './binary-logs.ts';
import {
  includes,
  newestOf,
  positionAfterPromotion,
  primaryIdsIn,
  primaryServerId,
  withActualDomain,
} from './gtid.ts';
import { lostCommits, mayBeErrant, prepareAdoptedData, reconcileEmpty, undoEmpty } from './lineage.ts';
import { isPositionDurable, type MariadbState, readState } from './read-state.ts';
import { seeding } from './seeding.ts';
import { readStoppedPosition } from './stopped-position.ts';

/** How the common code operates a MariaDB server. */
export const MARIADB: Flavor<MariadbState> = {
  name: 'mariadb',
  server: 'mariadbd',
  client: 'mariadb',
  emptyMarker: 'holdfast-empty',
  optionGroups: ['--mysqld'],
  // MariaDB 10.6.19 and later.
  rollbackOptions: ['--init-rpl-role=SLAVE', '--rpl-semi-sync-slave-enabled=ON'],
  keepsRelayLog: false,
  canInterruptCommits: true,
  privileges: [
    ...[
      'replication slave',
      'replication slave admin',
      'slave monitor',
      'binlog monitor',
      'process',
      'reload',
    ],
    ...['select', 'show databases', 'show view', 'lock tables', 'trigger', 'event'],
  ],
  statements: {
    waitForReplicas,
    acknowledge,
    startApplying: 'start slave sql_thread',
    startReceiving: 'start slave io_thread',
    // Semi-sync is disabled first, or the replica would contact its source to disconnect.
    stopReceiving: `${acknowledge(false)}; stop slave io_thread`,
    stopWrites: 'set global read_only=on',
    allowAdministrator: 'do 0',
    listReplicas: 'show slave hosts',
    gtidWaitFunction: 'master_gtid_wait',
    statusTable: 'information_schema.global_status',
    eventTable: 'mysql.event',
    tablespaceTable: '(select filename as path from information_schema.innodb_sys_tablespaces) as t',
  },
  seeding,

  // Clients of 11.4 and later reject an unverifiable certificate by default, which most older servers have.
  tlsArguments: ({ isEncrypted, ca }) =>
    ca
      ? [`--ssl-ca=${ca}`, '--ssl-verify-server-cert']
      : [...(isEncrypted ? ['--ssl'] : []), '--skip-ssl-verify-server-cert'],
  eventScheduler: (_context, configured) => configured ?? 'off',
  async prepareInstallation(context) {
    await setAsideBinaryLogs(context);
    return { program: 'mariadb-install-db', args: ['--skip-test-db'] };
  },
  requiredOptions: (context, fromFile) => [
    ...expiryOptions(context, fromFile),
    ...FOREIGN_ENTRIES.map((name) => `--ignore-db-dirs=${name}`),
    '--log-slave-updates=ON',
    '--gtid-strict-mode=ON',
    '--skip-slave-start',
    `--slave-net-timeout=${NET_TIMEOUT_SECONDS}`,
    '--rpl-semi-sync-master-enabled=OFF',
    '--rpl-semi-sync-master-wait-point=AFTER_SYNC',
    '--rpl-semi-sync-master-wait-no-slave=ON',
    `--rpl-semi-sync-master-timeout=${SEMI_SYNC_TIMEOUT_MS}`,
    '--rpl-semi-sync-slave-enabled=OFF',
    '--rpl-semi-sync-slave-kill-conn-timeout=1',
  ],

  // The server would write files into MySQL's directory before it failed.
  rejectForeignData({ parameters: { datadir } }) {
    if (!existsSync(join(datadir, 'mysql.ibd'))) return;
    throw new ArgumentError(
      `${datadir} contains a MySQL database, which MariaDB cannot read, and was left unchanged: ` +
        'use ocf:holdfast:mysql, or dump it with MySQL and load the dump into a new MariaDB database',
    );
  },
  inspectStopped: readStoppedPosition,
  prepareData: (context, { sql }, state) => prepareAdoptedData(context, sql, state).then(() => true),

  readState,
  replicateFrom,
  async detach(_context, sql, id, first) {
    await sql.query(
      `stop slave; reset slave all; ${waitForReplicas(false)}; set global server_id=${id}; set session server_id=${id}; ${first}`,
    );
  },

  includes: ([one = '', other = ''], wanted) => includes(newestOf(one, other), wanted),
  countErrant: (own, primary) => replication.dataBeyond(own.position, primary.position),
  mayBeErrant: ({ position }, _source, reported) => mayBeErrant(position, reported),
  reconcileEmpty,
  undoEmpty,
  lostCommits: (node, { position }, record) => lostCommits(node, position, record),
  planPromotion({ position, domain }, record, positions) {
    const serverId = primaryServerId(record, positions, Math.random());
    const since = positionAfterPromotion(position, serverId, domain);
    return { serverId, since, isFirst: positions.flatMap(primaryIdsIn).length === 0 };
  },
  correctSince: withActualDomain,
  isPositionDurable,
};

function waitForReplicas(isOn: boolean): string {
  return `set global rpl_semi_sync_master_enabled=${isOn ? 'on' : 'off'}`;
}

function acknowledge(isOn: boolean): string {
  return `set global rpl_semi_sync_slave_enabled=${isOn ? 'on' : 'off'}`;
}

async function replicateFrom(
  context: Context,
  sql: SqlClient,
  { address, acknowledges }: Source,
): Promise<void> {
  const { port, replication_user, replication_password } = context.parameters;
  const { isEncrypted, ca } = serverProtection(context, address);
  const source = [
    `master_host=${quoted(address)}`,
    `master_port=${port}`,
    `master_user=${quoted(replication_user)}`,
    `master_password=${quoted(replication_password)}`,
    // Set explicitly: MariaDB 11.4 and later verify by default, which fails against older servers during an upgrade.
    `master_ssl_verify_server_cert=${ca ? 1 : 0}`,
    `master_ssl_ca=${quoted(ca)}`,
    ...(isEncrypted ? ['master_ssl=1'] : []),
    'master_use_gtid=slave_pos',
    'master_connect_retry=1',
    'master_heartbeat_period=2',
  ];
  const [written, applied] = ['@@global.gtid_binlog_pos', '@@global.gtid_slave_pos'];
  const statements = [
    'stop slave',
    waitForReplicas(false),
    // The position must include the transactions that this server wrote as a primary.
    `set global gtid_slave_pos=if(${written}='', ${applied}, ${written})`,
    acknowledge(acknowledges),
    `change master to ${source.join(', ')}`,
    'start slave',
  ];
  await sql.query(statements.join('; '));
}
