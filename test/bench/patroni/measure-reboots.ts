/**
 * Measures the time without writes in a rolling reboot of three database nodes, in two replication modes.
 *
 *   node --conditions=source test/bench/patroni/measure-reboots.ts [--rounds 3] [--only PostgreSQL,MariaDB,MySQL]
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ENGINES } from '../../cluster/databases/random/engines.ts';
import { TestedCluster } from '../../cluster/databases/random/tested-cluster.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { enterPrivateNetwork } from '../../harness/private-network.ts';
import { SHIPPED_TIMING, until } from '../../harness/timing.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '3' }, only: { type: 'string' } },
});
const CLIENTS = { timeoutsMs: [10_000], pauseMs: 10, isObserved: false };
/** A shorter time between two commits is no pause. */
const PAUSE_MS = 150;
/** The longest interval of a monitor, so that a reboot meets each of their phases. */
const PHASE_MS = 3000;

async function reboot(cluster: TestedCluster, node: Machine): Promise<void> {
  await sleep(Math.random() * PHASE_MS);
  await node.signalDaemon('TERM');
  await until(`the end of ${node.name}`, 120_000, () => !node.daemonRuns());
  await cluster.cluster.losePower(node);
  await cluster.cluster.restorePower(node);
  await cluster.awaitHealthy();
}

/** Reboots the replicas and then the primary. Returns the sum of the pauses in seconds. */
async function measureRound(cluster: TestedCluster, mode: string): Promise<number> {
  const primary = await cluster.awaitHealthy();
  await cluster.command(
    primary,
    `resource param ${cluster.database.resource} set synchronous ${mode} --wait 60`,
  );
  await cluster.awaitHealthy();
  const first = cluster.commits.length;
  for (const node of cluster.cluster.machines) if (node !== primary) await reboot(cluster, node);
  await reboot(cluster, primary);
  const times = cluster.commits.slice(first).map(({ atMs }) => atMs);
  const gaps = times.slice(1).map((atMs, at) => atMs - times[at]!);
  return gaps.reduce((sum, gap) => (gap > PAUSE_MS ? sum + gap : sum), 0) / 1000;
}

function median(seconds: readonly number[]): number {
  return seconds.toSorted((a, b) => a - b)[seconds.length >> 1] ?? Number.NaN;
}

function cell(seconds: readonly number[]): string {
  return `${median(seconds).toFixed(2)} s (${Math.min(...seconds).toFixed(2)} to ${Math.max(...seconds).toFixed(2)})`;
}

enterPrivateNetwork();
console.log('| | `synchronous=on` | `strict` | ratio |\n|---|---:|---:|---:|');
for (const engine of ENGINES.filter(({ name }) => values.only?.split(',').includes(name) ?? true)) {
  const cluster = new TestedCluster(engine, CLIENTS);
  const [on, strict]: [number[], number[]] = [[], []];
  try {
    await cluster.open(SHIPPED_TIMING);
    for (let round = 0; round < Number(values.rounds); round++) {
      on.push(await measureRound(cluster, 'on'));
      strict.push(await measureRound(cluster, 'strict'));
    }
  } finally {
    cluster.stopClients();
    await cluster.close();
  }
  console.log(
    `| ${engine.name} | ${cell(on)} | ${cell(strict)} | ${(median(strict) / median(on)).toFixed(2)} |`,
  );
}
