import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../namespaces/run-command.ts';
import { MAKE_DATABASE, mariadb, SOCKET } from './mariadb.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

export const PROVIDER = '/usr/lib/galera/libgalera_smm.so';

const SETTINGS = `
[mysqld]
tmpdir = /run/mysqld
skip_name_resolve = ON
innodb_buffer_pool_size = 32M
innodb_log_file_size = 8M
innodb_autoinc_lock_mode = 2
performance_schema = OFF
binlog_format = ROW
bind_address = 0.0.0.0
wsrep_cluster_address = gcomm://m1,m2,m3
`;

const FIRST_DATA = `
create user writer@'%'; grant all on app.* to writer@'%';
create database app; create table app.written (value integer primary key);`;

const { repair: _byHand, writable: _one, ...shared } = mariadb;

/** Galera with Debian's unmodified `galera` agent. All instances are promoted; clients use the virtual IP. */
export const galera: ReplicatedDatabase = {
  ...shared,
  copies: ['Promoted', 'Promoted', 'Promoted'],
  configuration: `
primitive db ocf:heartbeat:galera params binary=/usr/sbin/mariadbd config=/srv/my.cnf datadir=/srv/mysql \
  log=/srv/mysql.log pid=/run/mysqld/mysqld.pid socket=${SOCKET} wsrep_cluster_address="gcomm://m1,m2,m3" \
  check_user=root \
  op start timeout=120s op stop timeout=120s op promote timeout=300s op demote timeout=120s \
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=30s
clone dbs db meta promotable=true promoted-max=3 interleave=true
colocation address-with-server inf: vip dbs:Promoted
order server-first inf: dbs:promote vip:start
`,
  prepare: async ({ machines }) => {
    const [first, ...others] = machines;
    for (const { disk } of machines) writeFileSync(join(disk, 'my.cnf'), SETTINGS);
    await first?.script(MAKE_DATABASE, FIRST_DATA);
    for (const { disk } of others) await run('cp', ['-a', join(first?.disk ?? '', 'mysql'), disk]);
    for (const { disk, name, options } of machines) {
      const [address] = options.addresses;
      const own = `wsrep_on = ON\nwsrep_provider = ${PROVIDER}\nwsrep_provider_options = "gcache.size=8M"
wsrep_sst_method = rsync\nwsrep_node_name = ${name}\nwsrep_node_address = ${address}\n`;
      writeFileSync(join(disk, 'my.cnf'), `${SETTINGS}${own}`);
    }
  },
  readAll: 'set session wsrep_sync_wait = 1; select value from written;',
  hasPromotableReplica: async (room, promoted) => {
    const statement = "show status like 'wsrep_cluster_size'";
    const answer = await room.machine(promoted).exec('mariadb', '-sN', `-S${SOCKET}`, '-e', statement);
    return /^wsrep_cluster_size\t3$/m.test(answer);
  },
};
