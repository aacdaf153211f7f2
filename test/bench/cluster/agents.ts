// The scenarios for the cost of Holdfast's own agents.
import { readFileSync } from 'node:fs';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { dummyIds } from '../../harness/products/product-cluster.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';
import { SAMPLE_MS } from './cost.ts';
import { REJOINED_MS } from './failover.ts';
import { openCluster, type Run } from './scenario.ts';
import { agentsCpuMs, cpuMs, privateMib } from './usage.ts';

const ADDRESSES = 50;
const STARTS = 12;
const SERVICES = 8;
const POLL_MS = 10;
/** The time in which an agent repeats its announcements. */
const AFTERMATH_MS = 6000;

function addresses(count: number, first = 101): string[] {
  return Array.from({ length: count }, (_, at) => addressOf('public', first + at));
}

function countOn(node: Machine, wanted: readonly string[]): number {
  const table = readFileSync(`/proc/${node.pid}/net/fib_trie`, 'utf8');
  return wanted.filter((address) => table.includes(` ${address}\n`)).length;
}

export async function manyAddresses({ product, reps, record }: Run): Promise<void> {
  const all = addresses(ADDRESSES, 100);
  const cluster = await openCluster(product, { fencing: true, vip: 'vip', moreAddresses: all.slice(1) });
  for (let rep = 0; rep < reps; rep++) {
    const victim = await cluster.placeOn('follower');
    await pause(REJOINED_MS);
    const others = cluster.machines.filter((node) => node !== victim);
    const sum = (measure: (node: Machine) => number) =>
      others.reduce((total, node) => total + measure(node), 0);
    const before = { cpu: sum(cpuMs), memory: sum(privateMib) };
    let [firstMs, lastMs, memory] = [0, 0, before.memory];
    const crashedMs = Date.now();
    await cluster.powerOff(victim);
    for (let poll = 0; lastMs === 0 || Date.now() < lastMs + AFTERMATH_MS; poll++) {
      const count = sum((node) => countOn(node, all));
      if (count > 0) firstMs ||= Date.now();
      if (count === ADDRESSES) lastMs ||= Date.now();
      if (poll % 10 === 0) memory = Math.max(memory, sum(privateMib));
      if (Date.now() > crashedMs + 180_000) throw new Error(`only ${count} addresses have moved`);
      await pause(POLL_MS);
    }
    record({ spread: lastMs - firstMs, memory: memory - before.memory, cpu: sum(cpuMs) - before.cpu });
    await cluster.boot(victim);
    await cluster.settled();
  }
}

/** Compares agents in one cluster, where the daemon's part is the same. */
export async function ownAgents({ reps, settleMs, record }: Run): Promise<void> {
  const cluster = await openCluster('holdfast', { fencing: true });
  const [own, peer] = [cluster.machine('m2'), cluster.machine('m3')];
  const add = async (node: Machine, ids: readonly string[], definition: (at: number) => string) => {
    const statements = ids.map(
      (id, at) => `primitive ${id} ${definition(at)}\nlocation at-${id} ${id} inf: ${node.name}`,
    );
    await loadConfiguration(node.client, statements.join('\n'), 'bench');
    await cluster.settled();
  };
  const monitor = 'op monitor interval=10s';
  await add(
    own,
    dummyIds(SERVICES, 'service'),
    () => `ocf:holdfast:service params command="exec sleep 9999" ${monitor}`,
  );
  await add(peer, dummyIds(SERVICES), () => `ocf:pacemaker:Dummy ${monitor}`);
  await pause(settleMs);
  for (let rep = 0; rep < reps; rep++) {
    const before = [own, peer].map(agentsCpuMs);
    await pause(2 * SAMPLE_MS);
    const [service = 0, dummy = 0] = [own, peer].map(
      (node, at) => 3 * (agentsCpuMs(node) - (before[at] ?? 0)),
    );
    record({ service, Dummy: dummy }, 'monitors');
  }
  for (let rep = 0; rep < reps; rep++)
    for (const [index, agent] of ['holdfast:vip', 'heartbeat:IPaddr2'].entries()) {
      const [ids, ips] = [dummyIds(STARTS, `a${rep}-${index}-`), addresses(STARTS)];
      const beforeMs = cpuMs(own);
      await add(own, ids, (at) => `ocf:${agent} params ip=${ips[at]} cidr_netmask=24 op monitor interval=1h`);
      await pause(AFTERMATH_MS);
      record({ [agent]: (cpuMs(own) - beforeMs) / STARTS }, 'start');
      await own.holdfast(`configure delete --force ${ids.join(' ')}`);
      await until('the stops', 60_000, () => countOn(own, ips) === 0);
      await cluster.settled();
    }
}
