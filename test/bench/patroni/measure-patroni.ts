/**
 * Measures the time without writes of PostgreSQL under Holdfast and under Patroni with etcd, after a killed server, a
 * lost or hung node and a planned switchover. The clusters run one after the other, so that neither loads the other.
 *
 *   node --conditions=source test/bench/patroni/measure-patroni.ts
 *     [--repetitions 3] [--lost-nodes REPETITIONS] [--only holdfast|patroni] [--tolerance-ms 20000]
 */
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { PROGRAMS } from '../../cluster/databases/fixtures/postgres.ts';
import { run } from '../../harness/run-command.ts';
import { HoldfastCluster } from './holdfast-cluster.ts';
import type { ManagedCluster } from './managed-cluster.ts';
import { EVENTS, type Event, type Measurements, measureCluster } from './measure-cluster.ts';
import { PatroniCluster, patroniCommand } from './patroni-cluster.ts';

const { values } = parseArgs({
  options: {
    repetitions: { type: 'string', default: '3' },
    // Patroni takes half a minute to recover from a lost node, and this time varies least, so fewer runs suffice.
    'lost-nodes': { type: 'string' },
    only: { type: 'string' },
    // Patroni's shortest `ttl`, for which it waits for a silent primary.
    'tolerance-ms': { type: 'string', default: '20000' },
  },
});
const repetitions: Record<Event, number> = {
  'killed server': Number(values.repetitions),
  'lost node': Number(values['lost-nodes'] ?? values.repetitions),
  'hung node': Number(values['lost-nodes'] ?? values.repetitions),
  switchover: Number(values.repetitions),
};
if (!Object.values(repetitions).every((count) => Number.isInteger(count) && count >= 1))
  throw new Error('--repetitions and --lost-nodes must be at least 1.');
const CLUSTERS: Record<string, () => ManagedCluster> = {
  holdfast: () => new HoldfastCluster(Number(values['tolerance-ms'])),
  patroni: () => new PatroniCluster(),
};
const chosen = Object.entries(CLUSTERS).filter(([name]) => (values.only ?? name) === name);
if (chosen.length === 0) throw new Error('--only must be holdfast or patroni.');

function median(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
}

function range(numbers: readonly number[]): string {
  return `${Math.min(...numbers).toFixed(2)} to ${Math.max(...numbers).toFixed(2)}`;
}

function row(name: string, { outagesMs, commits, lost, loads }: Measurements): string {
  const times = EVENTS.map((event) => outagesMs[event].map((ms) => ms / 1000)).map(
    (seconds) => `${median(seconds).toFixed(2)} s (${range(seconds)})`,
  );
  return `| ${[name, ...times, `${lost.size} of ${commits}`, range(loads)].join(' | ')} |`;
}

const peers = values.only === 'holdfast' ? [] : [patroniCommand('patroni'), ['etcd']];
for (const [program = '', ...words] of [[`${PROGRAMS}/postgres`], ...peers])
  console.log((await run(program, [...words, '--version'])).split('\n')[0]);
console.log(`Load before the run: ${loadavg()[0]?.toFixed(2)}`);

const results = new Map<string, Measurements>();
for (const [, create] of chosen) {
  const cluster = create();
  console.log(`${cluster.name}: ${cluster.settings}`);
  try {
    await cluster.open();
    results.set(cluster.name, await measureCluster(cluster, repetitions));
  } catch (error) {
    console.error(cluster.logs());
    throw error;
  } finally {
    await cluster.close();
  }
}

console.log(
  `\nTime without writes: median and range of ${EVENTS.map((event) => repetitions[event]).join(', ')}\n`,
);
console.log(
  `| | ${EVENTS.join(' | ')} | commits lost | load |\n|---|${'---:|'.repeat(EVENTS.length + 1)}---|`,
);
for (const [name, result] of results) console.log(row(name, result));
const [holdfast, patroni] = results.values();
if (holdfast && patroni) {
  const ratios = EVENTS.map((event) => {
    const ratio = median(holdfast.outagesMs[event]) / median(patroni.outagesMs[event]);
    return ratio.toFixed(2);
  });
  console.log(`| ratio | ${ratios.join(' | ')} | | |`);
}
if ([...results.values()].some(({ lost }) => lost.size > 0)) process.exitCode = 1;
