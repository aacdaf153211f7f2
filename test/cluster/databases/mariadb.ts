import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NamespaceCluster } from '../namespaces/namespace-cluster.ts';
import { pause, run } from '../namespaces/run-command.ts';
import { rebuildReplica } from './rebuild-replica.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

export const SOCKET = '/run/mysqld/mysqld.sock';
/** How long clients write while one replica receives nothing. */
const HELD_BACK_MS = 500;

/**
 * Server settings. The agent enables semi-synchronous replication, and a commit must wait for its replica indefinitely.
 * The agent tries to enable `log_slave_updates` but fails; without it, a replica cannot follow a new primary if it
 * lacks transactions that the primary received as a replica. `init_rpl_role=SLAVE` is omitted because the agent
 * promotes the most advanced of all instances but one, which is safe only if a killed server keeps its acknowledged
 * commits.
 */
const SETTINGS = `
[mysqld]
tmpdir = /run/mysqld
log_bin = binlog
log_slave_updates = ON
read_only = ON
skip_name_resolve = ON
innodb_buffer_pool_size = 32M
innodb_log_file_size = 8M
performance_schema = OFF
rpl_semi_sync_master_timeout = 3600000
slave_net_timeout = 4
`;

/** The initial data. It also sets the GTID position from which the replicas start. */
const FIRST_DATA = `
create user repl@'%' identified by 'repl'; grant all on *.* to repl@'%';
create user writer@'%'; grant all on app.* to writer@'%';
create database app; create table app.written (value integer primary key);
set global gtid_slave_pos = @@gtid_binlog_pos;`;

export const MAKE_DATABASE = `
install -d -o mysql /run/mysqld &&
mariadb-install-db --user=mysql --datadir=/srv/mysql --auth-root-authentication-method=normal --skip-test-db \
  > /srv/mysql.install &&
{ mariadbd --defaults-file=/srv/my.cnf --user=mysql --datadir=/srv/mysql --socket=${SOCKET} --skip-networking \
  --read-only=OFF --pid-file=/run/mysqld/mysqld.pid 2>> /srv/mysql.install & } &&
for second in $(seq 60); do mariadb -S ${SOCKET} -e 'select 1' > /dev/null 2>&1 && break; sleep 1; done &&
mariadb -S ${SOCKET} -e "$0" && mariadb-admin -S ${SOCKET} shutdown && wait`;

/** Stops one replica from receiving the newest writes, as a slow network would. The other still gets them. */
export async function stallReplica({ machines }: NamespaceCluster, promoted: string): Promise<void> {
  const [replica] = machines.filter(({ name }) => name !== promoted);
  await replica?.exec('mariadb', `-S${SOCKET}`, '-e', 'stop slave io_thread');
  await pause(HELD_BACK_MS);
}

/** MariaDB with Debian's unmodified `mariadb` agent, GTIDs and semi-synchronous replication. */
export const mariadb: ReplicatedDatabase = {
  resource: 'db',
  configuration: `
primitive db ocf:heartbeat:mariadb params binary=/usr/sbin/mariadbd config=/srv/my.cnf datadir=/srv/mysql \
  log=/srv/mysql.log pid=/run/mysqld/mysqld.pid socket=${SOCKET} node_list="m1 m2 m3" \
  replication_user=repl replication_passwd=repl test_user=root \
  op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s op notify timeout=60s \
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=30s
clone dbs db meta promotable=true notify=true
colocation address-with-primary inf: vip dbs:Promoted
order primary-first inf: dbs:promote vip:start
`,
  prepare: async ({ machines }) => {
    for (const [index, { disk }] of machines.entries())
      writeFileSync(join(disk, 'my.cnf'), `${SETTINGS}server_id = ${index + 1}\n`);
    const [first, ...others] = machines;
    await first?.script(MAKE_DATABASE, FIRST_DATA);
    for (const { disk } of others) await run('cp', ['-a', join(first?.disk ?? '', 'mysql'), disk]);
    for (const { disk } of machines) await run('cp', ['-a', join(disk, 'mysql'), join(disk, 'first')]);
  },
  client: (address) => [
    ...(['mariadb', '--no-defaults', '-nsN', '--skip-reconnect', '--connect-timeout=2'] as const),
    ...(address === undefined ? ['-uroot', `-S${SOCKET}`] : ['-uwriter', `-h${address}`, 'app']),
  ],
  empty: 'delete from written;',
  write: {
    statement: (value) => `insert into written values (${value}); select ${value};`,
    answerLines: 1,
    isAcknowledged: (answer) => /^\d+$/.test(answer),
  },
  readAll: 'select value from written;',
  writable: 'select round(unix_timestamp(sysdate(6)) * 1000), 1 - @@global.read_only;',
  serverPid: 'cat /run/mysqld/mysqld.pid',
  hasPromotableReplica: async (room, promoted) => {
    const statement = "show status like 'rpl_semi_sync_master_clients'";
    const answer = await room.machine(promoted).exec('mariadb', '-sN', `-S${SOCKET}`, '-e', statement);
    return Number(answer.trim().split(/\s+/)[1]) === room.machines.length - 1;
  },
  repair: async (room, name) => {
    const machine = room.machine(name);
    const isWritable = `mariadb -sN -S ${SOCKET} -e 'select 1 - @@global.read_only' 2> /dev/null || true`;
    if ((await machine.script(isWritable)).trim() === '1') return;
    // A replica with unacknowledged transactions cannot follow the primary. Reset it to the initial data; the primary's
    // binary log has all later changes.
    const script = '! pidof mariadbd && rm -rf /srv/mysql && cp -a /srv/first /srv/mysql';
    await rebuildReplica(room, name, { resource: 'db', script });
  },
};
