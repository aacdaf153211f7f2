/**
 * Measures simulated clusters with five voters, with all checkers on: the messages and CPU time per node, and the bytes
 * and CPU time that one change costs the whole cluster.
 *
 *   node --conditions=source test/bench/large-cluster/measure-large-cluster.ts [SIZE...]
 *
 * The CPU time is that of the node core: no encoding, encryption, socket or policy engine is included.
 */
import { ClusterNode } from '@holdfast/node';
import type { Scenario } from '@holdfast/simulator';
import { type Cost, measureChanges } from '../../simulation/change-costs.ts';
import { largeCluster, nodesWith, type Role } from '../../simulation/large-cluster.ts';

const ROLES: readonly Role[] = ['leader', 'voter', 'non-voter'];
const SECONDS = 20;
const REPETITIONS = 3;
const spentMs = new Map<ClusterNode, number>();

const { step } = ClusterNode.prototype;
ClusterNode.prototype.step = function (this: ClusterNode, input) {
  const startMs = performance.now();
  const outputs = step.call(this, input);
  spentMs.set(this, (spentMs.get(this) ?? 0) + performance.now() - startMs);
  return outputs;
};

/** Runs the cluster for `SECONDS`, of which `disturb` takes the first, and prints the mean cost of each role. */
function measure(scenario: Scenario, phase: string, disturb: () => string): void {
  const { world, nowMs: startMs } = scenario;
  spentMs.clear();
  for (const host of world.hosts.values()) host.sentFrames = 0;
  const note = disturb();
  scenario.run(startMs + SECONDS * 1000 - scenario.nowMs);
  const cells = ROLES.flatMap((role) => {
    const hosts = nodesWith(scenario, role).map((name) => world.host(name));
    const mean = (values: readonly number[]) =>
      values.reduce((sum, each) => sum + each, 0) / hosts.length / SECONDS;
    const cpuMs = mean(hosts.map(({ node }) => (node ? (spentMs.get(node) ?? 0) : 0)));
    return [mean(hosts.map(({ sentFrames }) => sentFrames)).toFixed(0), cpuMs.toFixed(2)];
  });
  console.log(`| ${[world.hosts.size, phase, ...cells, note].join(' | ')} |`);
  const [finding] = world.checkers.findings;
  if (finding) throw new Error(`${finding.checker}: ${finding.message}`);
}

/** Powers a node off permanently, and waits until a leader has fenced it. */
function lose(scenario: Scenario, role: Role): string {
  const { world, nowMs: startMs } = scenario;
  const victim = nodesWith(scenario, role).at(-1) as string;
  const before = world.fencing.executed;
  world.broken.add(victim);
  world.powerOff(victim, 'benchmark');
  scenario.run(SECONDS * 1000, () => world.fencing.executed > before);
  if (world.fencing.executed === before) throw new Error(`${victim} was not fenced`);
  return `fenced after ${Math.round(scenario.nowMs - startMs)} virtual ms`;
}

/** Returns a row for each kind of change, with the median of its costs. */
function changeRows(scenario: Scenario): string[] {
  const { size } = scenario.world.hosts;
  const runs = Array.from({ length: REPETITIONS }, () => measureChanges(scenario));
  return [...(runs[0]?.keys() ?? [])].map((change) => {
    const median = (of: keyof Cost) =>
      runs.map((costs) => costs.get(change)?.[of] ?? 0).sort((one, other) => one - other)[REPETITIONS >> 1] ??
      0;
    const [kB, cpuMs] = [median('bytes') / 1000, median('cpuMs')];
    const cells = [kB.toFixed(0), (kB / size).toFixed(1), cpuMs.toFixed(0), (cpuMs / size).toFixed(2)];
    return `| ${[change, size, ...cells].join(' | ')} |`;
  });
}

const changes: string[] = [];
const heads = ['nodes', 'phase', ...ROLES.flatMap((role) => [`${role}: messages/s`, 'CPU ms/s']), 'note'];
console.log(`| ${heads.join(' | ')} |\n|${'---|'.repeat(heads.length)}`);
for (const size of process.argv.length > 2 ? process.argv.slice(2).map(Number) : [20, 50, 100, 200]) {
  const scenario = largeCluster(size);
  // The first phase would otherwise measure the JIT compiler.
  scenario.run(SECONDS * 1000);
  measure(scenario, 'idle', () => {
    const report = scenario.world.host(nodesWith(scenario, 'leader')[0] as string).node?.status();
    return `status report of ${Math.round(JSON.stringify(report).length / 1000)} kB`;
  });
  changes.push(...changeRows(scenario));
  measure(scenario, 'loss of a non-voter', () => lose(scenario, 'non-voter'));
  measure(scenario, 'loss of the leader', () => lose(scenario, 'leader'));
  if (scenario.world.fencing.executed !== REPETITIONS + 2) throw new Error('a healthy node was fenced');
}
console.log(`\n| change | nodes | kB | kB per node | CPU ms | CPU ms per node |\n|${'---|'.repeat(6)}`);
console.log(changes.sort((one, other) => one.localeCompare(other, 'en', { numeric: true })).join('\n'));
