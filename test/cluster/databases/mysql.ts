import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NamespaceCluster } from '../namespaces/namespace-cluster.ts';
import { cleanupResource } from './cleanup-resource.ts';
import { mariadb, SOCKET } from './mariadb.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

const { repair: _byHand, ...shared } = mariadb;

/**
 * Semi-synchronous replication, which the agent does not manage. A commit waits for the replica, but only if one is
 * connected. Otherwise the replica would also wait for a replica of its own before applying anything.
 */
const SEMI_SYNCHRONOUS = `
rpl_semi_sync_master_enabled = ON
rpl_semi_sync_slave_enabled = ON
rpl_semi_sync_master_timeout = 3600000
rpl_semi_sync_master_wait_no_slave = OFF
`;

/** Blocks the replica from applying changes for some seconds, as a long query would. It still receives them. */
const BLOCK_APPLY = `
mariadb -S${SOCKET} -e 'lock table app.written read; select sleep(6)' > /dev/null 2>&1 &
sleep 0.5`;

/** Makes the replica lag behind the changes that it has acknowledged. */
export async function delayApply({ machines }: NamespaceCluster, promoted: string): Promise<void> {
  const replica = machines.slice(0, 2).find(({ name }) => name !== promoted);
  await replica?.script(BLOCK_APPLY);
}

/** MariaDB on two nodes with the unmodified `mysql` agent, which replicates by binary log position. */
export const mysql: ReplicatedDatabase = {
  ...shared,
  copies: ['Promoted', 'Unpromoted'],
  configuration: `
primitive db ocf:heartbeat:mysql params binary=/usr/sbin/mariadbd config=/srv/my.cnf datadir=/srv/mysql \
  log=/srv/mysql.log pid=/run/mysqld/mysqld.pid socket=${SOCKET} replication_user=repl replication_passwd=repl \
  op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s op notify timeout=60s \
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=30s
clone dbs db meta promotable=true notify=true migration-threshold=1
location two-have-it dbs -inf: m3
colocation address-with-primary inf: vip dbs:Promoted
order primary-first inf: dbs:promote vip:start
`,
  prepare: async (room) => {
    await mariadb.prepare(room);
    for (const { disk } of room.machines) appendFileSync(join(disk, 'my.cnf'), SEMI_SYNCHRONOUS);
  },
  repair: (room, name) => cleanupResource(room.machine(name), 'db'),
  hasPromotableReplica: async (room, promoted) => {
    const statement = "show status where variable_name like 'rpl_semi_sync_master_%'";
    const answer = await room.machine(promoted).exec('mariadb', '-sN', `-S${SOCKET}`, '-e', statement);
    return (
      /^Rpl_semi_sync_master_clients\t1$/m.test(answer) && /^Rpl_semi_sync_master_status\tON$/m.test(answer)
    );
  },
};
