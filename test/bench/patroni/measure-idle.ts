/**
 * Measures the CPU time of idle PostgreSQL nodes under Holdfast and under Patroni with etcd. `--only` also selects
 * the other databases under Holdfast.
 *
 *   node --conditions=source test/bench/patroni/measure-idle.ts [--seconds 120] [--only mysql|mariadb|mongodb|...]
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { holdfastMariadb } from '../../cluster/databases/fixtures/holdfast-mariadb.ts';
import { holdfastMysql } from '../../cluster/databases/fixtures/holdfast-mysql.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { HoldfastCluster } from './holdfast-cluster.ts';
import { MongodbCluster } from './idle-mongodb.ts';
import type { ManagedCluster } from './managed-cluster.ts';
import { PatroniCluster } from './patroni-cluster.ts';

const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '120' }, only: { type: 'string' } },
});
type IdleCluster = Pick<ManagedCluster, 'name' | 'nodes' | 'open' | 'close' | 'readyPrimary' | 'logs'>;
const CLUSTERS: Record<string, () => IdleCluster> = {
  holdfast: () => new HoldfastCluster(),
  patroni: () => new PatroniCluster(),
  mysql: () => new HoldfastCluster(undefined, holdfastMysql),
  mariadb: () => new HoldfastCluster(undefined, holdfastMariadb),
  mongodb: () => new MongodbCluster(),
};
const PARTS = ['daemon or etcd', 'agents or Patroni', 'server'] as const;
/** The unit of the times in /proc. */
const TICKS_PER_SECOND = 100;
/** The first monitors after a start do more work, and run code that is not compiled yet. */
const WARM_UP_MS = 30_000;
const READY_MS = 300_000;

/** Returns the CPU seconds of each part. A process that has exited counts for the parent that has reaped it. */
async function cpuSeconds(node: Machine): Promise<number[]> {
  const list = `for each in /proc/[0-9]*; do [ $each = /proc/$$ ] ||
    echo "$(cat $each/stat) $(tr '\\0' ' ' < $each/cmdline)"; done 2> /dev/null`;
  const seconds = PARTS.map(() => 0);
  for (const [, name, rest = ''] of (await node.exec('sh', '-c', list)).matchAll(/^\d+ \((.*?)\) (.*)$/gm)) {
    const times = rest.split(' ').slice(11, 15).map(Number);
    const isDaemon = name === 'etcd' || (/holdfastd/.test(rest) && !/spawner/.test(rest));
    const part = /^(postgres|mysqld|mariadbd|mongod)$/.test(name ?? '') ? 2 : isDaemon ? 0 : 1;
    seconds[part]! += times.reduce((sum, each) => sum + each, 0) / TICKS_PER_SECOND;
  }
  return seconds;
}

async function awaitPrimary(cluster: IdleCluster): Promise<Machine> {
  for (const endMs = performance.now() + READY_MS; performance.now() < endMs; await sleep(3000)) {
    const primary = await cluster.readyPrimary().catch(() => undefined);
    if (primary) return primary;
  }
  throw new Error(`${cluster.name} has no primary with two replicas:\n${cluster.logs()}`);
}

console.log(`Percent of one core\n\n| | ${PARTS.join(' | ')} | total |\n|---|---:|---:|---:|---:|`);
for (const [name, create] of Object.entries(CLUSTERS)) {
  if (!(values.only?.split(',') ?? ['holdfast', 'patroni']).includes(name)) continue;
  const cluster = create();
  try {
    await cluster.open();
    const primary = await awaitPrimary(cluster);
    await sleep(WARM_UP_MS);
    const before = await Promise.all(cluster.nodes.map(cpuSeconds));
    const startMs = performance.now();
    await sleep(Number(values.seconds) * 1000);
    const after = await Promise.all(cluster.nodes.map(cpuSeconds));
    const seconds = (performance.now() - startMs) / 1000;
    for (const [at, node] of cluster.nodes.entries()) {
      const shares = PARTS.map((_, part) => ((after[at]![part]! - before[at]![part]!) / seconds) * 100);
      const cells = [...shares, shares.reduce((sum, each) => sum + each)].map((each) => each.toFixed(1));
      console.log(`| ${cluster.name}, ${node === primary ? 'primary' : 'replica'} | ${cells.join(' | ')} |`);
    }
  } finally {
    await cluster.close();
  }
}
