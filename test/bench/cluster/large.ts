// Many nodes without resources, beside Corosync alone.
import { readFileSync } from 'node:fs';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import type { ProductCluster } from '../../harness/products/product-cluster.ts';
import { pause, until } from '../../harness/timing.ts';
import { SAMPLE_MS } from './cost.ts';
import { REJOINED_MS } from './failover.ts';
import { corosyncMembership, holdfastMembership } from './membership.ts';
import { meanOf, openCluster, type Run } from './scenario.ts';
import { cpuMs } from './usage.ts';

const VOTERS = 5;
/** The switch has two digits for a node in its MAC addresses. */
const MAX_NODES = 99;
/** Slows the polling down, since the status and the logs of a large cluster are expensive to read. */
const POLL_PAUSE_MS = 125;

function sentPackets(node: Machine): number {
  const counters = /eth0:(.*)/.exec(readFileSync(`/proc/${node.pid}/net/dev`, 'utf8'))?.[1] ?? '';
  return Number(counters.trim().split(/ +/)[9]);
}

async function sampleCost(cluster: ProductCluster, record: Run['record']): Promise<void> {
  const leader = await cluster.settled();
  const voter = cluster.machines.slice(0, VOTERS).filter((node) => node !== leader);
  const roles = Object.entries({ leader: [leader], voter, other: cluster.machines.slice(VOTERS) });
  const before = new Map(
    cluster.machines.map((node) => [node, { cpu: cpuMs(node), packets: sentPackets(node) }]),
  );
  const beganMs = Date.now();
  await pause(SAMPLE_MS);
  const seconds = (Date.now() - beganMs) / 1000;
  for (const [role, nodes] of roles) {
    const cpu = meanOf(nodes, (node) => cpuMs(node) - (before.get(node)?.cpu ?? 0));
    const packets = meanOf(nodes, (node) => sentPackets(node) - (before.get(node)?.packets ?? 0));
    record({ 'CPU time per minute': (cpu * 60) / seconds, 'packets per second': packets / seconds }, role);
  }
}

export async function large({ product, nodes, detectionMs, reps, settleMs, record }: Run): Promise<void> {
  if (nodes <= VOTERS || nodes > MAX_NODES)
    throw new Error(`--nodes must be from ${VOTERS + 1} to ${MAX_NODES}`);
  // By default Corosync's token timeout grows by 650 ms with each node, to 20 s at 32 nodes.
  const pacemaker = { corosyncOnly: true, totem: { token_coefficient: 0 } };
  const cluster = await openCluster(product, { nodes, detectionMs, holdfast: { voters: VOTERS }, pacemaker });
  const membership =
    cluster instanceof HoldfastCluster ? await holdfastMembership(cluster) : corosyncMembership(cluster);
  const poll = (what: string, check: () => Promise<number | undefined> | number | undefined) =>
    until(what, 60_000 + 6000 * nodes, () => pause(POLL_PAUSE_MS).then(check));
  const start = async (some: readonly Machine[]) => {
    await cluster.bootTogether(some);
    return (await poll('the start', () => membership.joinedMs(some))) - cluster.launchedMs;
  };
  const lose = async (victim: Machine) => {
    const crashedMs = Date.now();
    await cluster.powerOff(victim);
    const lostMs = await poll(`the loss of ${victim.name}`, () => membership.lostMs(victim, crashedMs));
    await start([victim]);
    await pause(Math.min(settleMs, REJOINED_MS));
    return lostMs - crashedMs;
  };
  for (let rep = 0; rep < reps; rep++) {
    await Promise.all(cluster.machines.map((node) => cluster.powerOff(node)));
    const formation = await start(cluster.machines);
    const loadingMs = membership.listeningMs() - cluster.launchedMs;
    record({ formation, 'formation without process start': formation - loadingMs });
  }
  await pause(settleMs);
  const sinceMs = Date.now();
  for (let rep = 0; rep < reps; rep++) await sampleCost(cluster, record);
  for (let rep = 0; rep < reps; rep++) {
    record({ 'node lost': await lose(cluster.machine(`m${nodes}`)) });
    record({ 'leader lost': await lose(await cluster.settled()) });
  }
  record({ 'false losses': membership.losses(sinceMs) - 2 * reps });
}
