/**
 * Repeatedly kills the leader of five real daemons while two busy loops per CPU run. Prints the time until a new leader
 * declares the old one lost, the time until its first transition starts the fencing, and any services that stopped on
 * the other nodes.
 *
 *   node --conditions=source test/bench/lost-leader/measure-lost-leader.ts [--rounds 100]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { killLeaders, startCpuLoad, writeExample } from '../../cluster/failover/kill-leaders.ts';
import { startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '100' } } });
const example = mkdtempSync(join(tmpdir(), 'holdfast-leaders-'));
writeExample(example, ['n1', 'n2', 'n3', 'n4', 'n5']);
const cluster = await startLoopbackCluster({ example, nodes: 5, httpPort: 18_490, restartDelayMs: 3000 });
const stopLoad = startCpuLoad();
try {
  const { decidedMs, actedMs, interrupted } = await killLeaders(cluster, Number(values.rounds), console.log);
  console.log(`decided: ${distribution(decidedMs)}`);
  console.log(`acted: ${distribution(actedMs)}`);
  console.log(`interrupted services: ${interrupted.join(', ') || 'none'}`);
  if (interrupted.length > 0) process.exitCode = 1;
} finally {
  stopLoad();
  await cluster.close();
  rmSync(example, { recursive: true, force: true });
}

function distribution(timesMs: readonly number[]): string {
  const sorted = [...timesMs].sort((a, b) => a - b);
  const part = (share: number) => sorted[Math.floor(share * (sorted.length - 1))];
  const parts = `half ${part(0.5)}, nine of ten ${part(0.9)}, 99 of 100 ${part(0.99)}, most ${part(1)}`;
  return `${sorted.length} times: least ${part(0)} ms, ${parts}`;
}
