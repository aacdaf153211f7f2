/**
 * Runs `db switchover` while clients write, and prints the longest time without an acknowledged commit.
 *
 *   node --conditions=source test/bench/databases/measure-switchover.ts
 *     [--database postgres,postgres-consumer,mariadb,mysql] [--rounds 5]
 */
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { DatabaseCluster } from '../../cluster/databases/fixtures/database-cluster.ts';
import { holdfastMariadb } from '../../cluster/databases/fixtures/holdfast-mariadb.ts';
import { holdfastMysql } from '../../cluster/databases/fixtures/holdfast-mysql.ts';
import { holdfastPostgres } from '../../cluster/databases/fixtures/holdfast-postgres.ts';
import { PROGRAMS } from '../../cluster/databases/fixtures/postgres.ts';
import type { ReplicatedDatabase } from '../../cluster/databases/fixtures/replicated-database.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { pause, until } from '../../harness/timing.ts';

const DATABASES: Readonly<Record<string, ReplicatedDatabase>> = {
  postgres: holdfastPostgres,
  'postgres-consumer': {
    ...holdfastPostgres,
    configuration: holdfastPostgres.configuration.replace('params', 'params options="-c wal_level=logical"'),
  },
  mariadb: holdfastMariadb,
  mysql: holdfastMysql,
};
/** The virtual IP of the examples. The fixtures use Debian's slower agent. */
const VIP = `primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} cidr_netmask=24 nic=eth2 op monitor interval=10s`;
/** Lets the agents finish what follows the previous switchover. Milliseconds. */
const SETTLE_MS = 5000;
/** A client that waited longer would add the second after which TCP repeats a connection request. */
const CLIENT_TIMEOUT_MS = 300;

const { values } = parseArgs({
  options: {
    database: { type: 'string', default: Object.keys(DATABASES).join() },
    rounds: { type: 'string', default: '5' },
  },
});

/** Attaches a logical consumer through the virtual IP, and returns its process once it is streaming. */
async function attachConsumer(cluster: DatabaseCluster, slot: string) {
  const connection = ['-h', VIRTUAL_IP, '-U', 'postgres', '-d', 'postgres'];
  const options = ['-S', slot, '--create-slot', '--start', '--no-loop', '-f', '/dev/null'];
  const consumer = cluster.cluster.network.spawnInteractive(
    `${PROGRAMS}/pg_recvlogical`,
    ...connection,
    ...options,
  );
  const streams = "select state from pg_stat_replication where application_name = 'pg_recvlogical';";
  await until('the consumer', 30_000, async () =>
    (await cluster.queryPrimary(streams)).includes('streaming'),
  );
  return consumer;
}

for (const name of values.database.split(',')) {
  const database = DATABASES[name];
  if (!database) throw new Error(`"${name}" is none of ${Object.keys(DATABASES).join(', ')}`);
  const cluster = new DatabaseCluster(database);
  try {
    await cluster.open();
    await cluster.cluster.configure(VIP);
    for (let round = 1; round <= Number(values.rounds); round++) {
      await cluster.ready();
      await pause(SETTLE_MS);
      const consumer =
        name === 'postgres-consumer' ? await attachConsumer(cluster, `round${round}`) : undefined;
      const { awayMs, lost } = await cluster.underWriteLoad(
        (primary) => cluster.cluster.machine(primary).holdfast('db switchover', 120_000),
        CLIENT_TIMEOUT_MS,
      );
      consumer?.kill();
      console.log(
        `${name}: no writes for ${awayMs} ms, ${lost.length} lost, load ${loadavg()[0]?.toFixed(1)}`,
      );
    }
  } finally {
    await cluster.close();
  }
}
