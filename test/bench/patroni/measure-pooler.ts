/**
 * Measures the pause that pgbench sees through PgBouncer during switchovers, under Holdfast and under Patroni.
 *
 *   node --conditions=source test/bench/patroni/measure-pooler.ts [--repetitions 20] [--only holdfast|patroni]
 */
import { parseArgs } from 'node:util';
import { PgBouncer } from '../../cluster/databases/fixtures/pgbouncer.ts';
import { PROGRAMS } from '../../cluster/databases/fixtures/postgres.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { pause, until } from '../../harness/timing.ts';
import { HoldfastCluster } from './holdfast-cluster.ts';
import { PatroniCluster } from './patroni-cluster.ts';

const { values } = parseArgs({
  options: { repetitions: { type: 'string', default: '20' }, only: { type: 'string' } },
});
const repetitions = Number(values.repetitions);
if (!Number.isInteger(repetitions) || repetitions < 1) throw new Error('--repetitions must be at least 1.');

const AWAIT_PROMOTION = `do $$ begin while pg_is_in_recovery() loop perform pg_sleep(0.01); end loop; end $$`;
const repointing = (pooler: PgBouncer, { name }: Machine) => [
  `SET conffile = '${pooler.directory}/${name}.ini'`,
  'RELOAD',
];

/** Patroni knows no pooler. This script resumes it as soon as the server is promoted, before Patroni has answered. */
async function switchPatroni(cluster: PatroniCluster, pooler: PgBouncer, primary: Machine): Promise<void> {
  const next = await pooler.query(
    "select application_name from pg_stat_replication where sync_state = 'sync'",
  );
  const node = cluster.nodes.find(({ name }) => name === next);
  if (!node) throw new Error('Patroni has no synchronous standby.');
  const promoted = node.exec(
    `${PROGRAMS}/psql`,
    '-h',
    '/srv/pg/socket',
    '-U',
    'postgres',
    '-c',
    AWAIT_PROMOTION,
  );
  await pooler.admin('PAUSE app', ...repointing(pooler, node));
  await Promise.all([
    cluster.requestSwitchover(primary, node),
    promoted.then(() => pooler.admin('RESUME app')),
  ]);
}

async function measure(cluster: HoldfastCluster | PatroniCluster, pooler: PgBouncer): Promise<void> {
  const ready = () =>
    until('a primary with two replicas', 120_000, async () => {
      await pause(1000 + 1000 * Math.random());
      return cluster.readyPrimary();
    });
  await cluster.open();
  await pooler.start();
  await pooler.admin(...repointing(pooler, await ready()));
  if (cluster instanceof HoldfastCluster) await cluster.manage(pooler);
  const stop = await pooler.startBench();
  const pauses: number[] = [];
  for (let primary = await ready(); pauses.length < repetitions;) {
    const sinceMs = Date.now();
    await (cluster instanceof HoldfastCluster
      ? cluster.switchover(primary)
      : switchPatroni(cluster, pooler, primary));
    primary = await ready();
    pauses.push(await pooler.longestPauseMs(sinceMs));
    console.error(`${cluster.name}: ${pauses.at(-1)} ms`);
  }
  pauses.sort((one, other) => one - other);
  const errors = stop().join('; ') || 'none';
  console.log(
    `${cluster.name}: median ${pauses[pauses.length >> 1]} ms, longest ${pauses.at(-1)} ms, errors: ${errors}`,
  );
}

for (const name of values.only === undefined ? ['holdfast', 'patroni'] : [values.only]) {
  const cluster = name === 'holdfast' ? new HoldfastCluster() : new PatroniCluster();
  const pooler = new PgBouncer(cluster.network);
  try {
    await measure(cluster, pooler);
  } finally {
    pooler.close();
    await cluster.close();
  }
}
