import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NamespaceCluster } from '../namespaces/namespace-cluster.ts';
import { mariadb } from './mariadb.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

const SETTINGS = `
[mysqld]
tmpdir = /run/mysqld
innodb_buffer_pool_size = 32M
innodb_log_file_size = 8M
performance_schema = OFF
`;
const APPLICATION = `
create user if not exists writer@'%'; grant all on app.* to writer@'%';
create database if not exists app; create table if not exists app.written (value integer primary key);`;

const { repair: _, ...common } = mariadb;

/** The clusters in which the clients' table and user have been created. */
const prepared = new WeakSet<NamespaceCluster>();

/** MariaDB with `ocf:holdfast:mariadb`, which builds the replicas itself. */
export const holdfastMariadb: ReplicatedDatabase = {
  ...common,
  configuration: `
primitive db ocf:holdfast:mariadb params datadir=/srv/mysql replication_password=replicates address=10.77.0. \
  config=/srv/my.cnf op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s \
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=30s
clone dbs db meta promotable=true
colocation address-with-primary inf: vip dbs:Promoted
order primary-first inf: dbs:promote vip:start
`,
  prepare: async ({ machines }) => {
    for (const { disk } of machines) writeFileSync(join(disk, 'my.cnf'), SETTINGS);
  },
  hasPromotableReplica: async (room, promoted) => {
    const machine = room.machine(promoted);
    const ask = (statement: string) =>
      machine.exec('mariadb', '-sN', '-S/run/mysqld/mysqld.sock', '-e', statement);
    if (!prepared.has(room)) {
      await ask(APPLICATION);
      prepared.add(room);
    }
    const answer = await ask("show status where variable_name like 'rpl_semi_sync_master_%'");
    const status = new Map(answer.split('\n').map((line) => line.split('\t') as [string, string]));
    const clients = Number(status.get('Rpl_semi_sync_master_clients'));
    return clients === room.machines.length - 1 && status.get('Rpl_semi_sync_master_status') === 'ON';
  },
};
