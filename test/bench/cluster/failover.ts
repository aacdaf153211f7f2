// The scenarios in which a virtual IP changes its node.
import { PING_INTERVAL_MS, whilePinging } from '../../harness/clients/pinger.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { crash, type Failover } from '../../harness/products/crash.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import type { ProductCluster } from '../../harness/products/product-cluster.ts';
import { NETWORKS } from '../../harness/rack/switch.ts';
import { pause } from '../../harness/timing.ts';
import { compile } from './compile.ts';
import { openCluster, type Run, SUBSECOND_MS } from './scenario.ts';

/** A node that has been up for this long no longer counts as having just rejoined. */
export const REJOINED_MS = 11_000;
const PARTITION_MS = 2000;

/** Divides a failover at the log records of the survivors. */
function phases(cluster: HoldfastCluster, victim: Machine, failover: Failover): Record<string, number> {
  const { crashedMs, addedMs, repliedMs } = failover;
  const first = (event: string, sinceMs: number, field?: string) =>
    cluster.records(event, sinceMs, cluster.running).find((each) => !field || each[field] === victim.name)
      ?.time ?? sinceMs;
  const detectedMs = first('peer-lost', crashedMs, 'peer');
  const decidedMs = first('transition', detectedMs);
  const fencedMs = first('fenced', decidedMs, 'target');
  return {
    detection: detectedMs - crashedMs,
    decision: decidedMs - detectedMs,
    fencing: fencedMs - decidedMs,
    start: addedMs - fencedMs,
    reply: repliedMs - addedMs,
    'after detection': repliedMs - detectedMs,
  };
}

async function crashAndRejoin(cluster: ProductCluster, victim: Machine): Promise<Record<string, number>> {
  const failover = await crash(cluster, victim);
  const divided = cluster instanceof HoldfastCluster ? phases(cluster, victim, failover) : {};
  await cluster.boot(victim);
  await cluster.settled();
  return { outage: failover.repliedMs - failover.crashedMs, ...divided };
}

/** Cuts off the node that has the virtual IP, and returns for how long two nodes had it. */
async function partition(cluster: ProductCluster, victim: Machine): Promise<number> {
  const overlapMs = await whilePinging(cluster.network, async () => {
    const cutMs = Date.now();
    await cluster.cut(victim, NETWORKS);
    const added = await cluster.watcher.takeover(victim, cutMs);
    await pause(added.atMs + PARTITION_MS - Date.now());
    const ends = [
      ...cluster.power.executed.filter(({ machine }) => machine === victim.name),
      ...cluster.watcher.events.filter(({ node, kind }) => node === victim && kind === 'address-removed'),
    ].filter(({ atMs }) => atMs >= cutMs);
    return Math.max(0, Math.min(Date.now(), ...ends.map(({ atMs }) => atMs)) - added.atMs);
  });
  await (victim.poweredOn ? cluster.heal(victim, NETWORKS) : cluster.boot(victim));
  await pause(1000);
  await cluster.settled();
  return overlapMs;
}

export async function crashes({ product, reps, record }: Run): Promise<void> {
  const cluster = await openCluster(product, { fencing: true, vip: 'IPaddr2', dummies: 2 });
  const joinedMs = new Map(cluster.machines.map((node) => [node, Date.now()]));
  const lose = async (name: string, victim: Machine) => {
    record(await crashAndRejoin(cluster, victim), name);
    joinedMs.set(victim, Date.now());
  };
  for (let rep = 0; rep < reps; rep++) {
    const victim = await cluster.placeOn('follower');
    await pause(Math.max(0, (joinedMs.get(victim) ?? 0) + REJOINED_MS - Date.now()));
    await lose('follower', victim);
    await cluster.placeAddress(victim);
    await lose('again', victim);
    await lose('leader', await cluster.placeOn('leader'));
  }
}

/** keepalived has no followers that could hold the address, so it runs the same crash for both roles. */
export async function subsecond({ product, reps, record }: Run<'holdfast' | 'keepalived'>): Promise<void> {
  const holdfast = { fenceAgent: await compile('fence_instant') };
  const cluster = await openCluster(product, {
    fencing: true,
    vip: 'vip',
    detectionMs: SUBSECOND_MS,
    holdfast,
  });
  const victim = (role: 'leader' | 'follower') => cluster.placeOn(product === 'keepalived' ? 'leader' : role);
  for (let rep = 0; rep < reps; rep++) {
    for (const role of ['follower', 'leader'] as const)
      record(await crashAndRejoin(cluster, await victim(role)), role);
    record({ overlap: await partition(cluster, await victim(rep % 2 ? 'leader' : 'follower')) });
  }
}

/** The outage is the longest time between two pings that were answered, less the interval of the pings. */
export async function move({ product, reps, record }: Run): Promise<void> {
  const cluster = await openCluster(product, { fencing: true, vip: 'vip' });
  const { machines, watcher } = cluster;
  for (let rep = 0; rep < reps; rep++) {
    await whilePinging(cluster.network, async (pinger) => {
      const at = machines.findIndex((node) => watcher.holders.has(node));
      await cluster.placeAddress(machines[(at + 1) % machines.length] as Machine);
      await pinger.firstReply(Date.now());
      const sent = pinger.replies.map(({ sentMs }) => sentMs).sort((a, b) => a - b);
      const gaps = sent.map((sentMs, index) => sentMs - (sent[index - 1] ?? sentMs));
      record({ outage: Math.max(...gaps) - PING_INTERVAL_MS });
    });
  }
}
