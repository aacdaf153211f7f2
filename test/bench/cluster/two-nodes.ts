// Takes one two-node cluster through a series of events, and measures how long the virtual IP does not reply.
import { viewSince } from '../../harness/clients/client-view.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import type { ResourceCluster } from '../../harness/products/product-cluster.ts';
import { pause, until } from '../../harness/timing.ts';
import { openCluster, type Run } from './scenario.ts';

/** An event returns when it has been observed for long enough. `active` has the virtual IP. */
type Event = (cluster: ResourceCluster, active: Machine, idle: Machine) => Promise<void>;

async function loseFor(cluster: ResourceCluster, node: Machine, durationMs: number): Promise<void> {
  cluster.power.keepsOff.add(node.name);
  await cluster.powerOff(node);
  await pause(durationMs);
}

async function cutFor(cluster: ResourceCluster, node: Machine, durationMs: number): Promise<void> {
  await cluster.cut(node);
  // A fenced node gets new ports when it boots, so the link is cut again and again.
  const cutting = setInterval(() => cluster.cut(node).catch(() => undefined), 200);
  await pause(durationMs);
  clearInterval(cutting);
}

async function restart(cluster: ResourceCluster, node: Machine): Promise<void> {
  await cluster.stop(node);
  await pause(3000);
  await cluster.launch(node);
  await pause(5000);
}

const withoutDevice =
  (event: Event): Event =>
  (cluster, active, idle) => {
    cluster.power.dead = true;
    return event(cluster, active, idle);
  };

const EVENTS: Readonly<Record<string, Event>> = {
  'idle node lost': (cluster, _, idle) => loseFor(cluster, idle, 15_000),
  'active node lost': (cluster, active) => loseFor(cluster, active, 25_000),
  'idle node and fence device lost': withoutDevice((cluster, _, idle) => loseFor(cluster, idle, 20_000)),
  'link cut': (cluster, _, idle) => cutFor(cluster, idle, 20_000),
  'link and fence device lost': withoutDevice(async (cluster, _, idle) => {
    await cutFor(cluster, idle, 20_000);
    await cluster.heal(idle);
    await pause(3000);
  }),
  'switch restarted': withoutDevice(async (cluster, _, idle) => {
    await cutFor(cluster, idle, 12_000);
    cluster.power.dead = false;
    await cluster.heal(idle);
    await pause(30_000);
  }),
  'idle node stopped': (cluster, _, idle) => restart(cluster, idle),
  'active node stopped': (cluster, active) => restart(cluster, active),
};

export async function twoNodes({ product, record }: Run): Promise<void> {
  const cluster = await openCluster(product, { nodes: 2, fencing: true, vip: 'IPaddr2' });
  const { machines, power, watcher } = cluster;
  power.delayMs = 1000;
  cluster.bootMs = 5000;
  const repair = async () => {
    power.dead = false;
    power.keepsOff.clear();
    for (const node of machines) await cluster.heal(node);
    // Holdfast's status may still show a node that has just been fenced as online.
    await until('both nodes', 120_000, async () => {
      for (const node of machines) await cluster.boot(node);
      await cluster.settled(10_000);
      await pause(3000);
      return power.pending === 0 && cluster.running.size === 2 && watcher.holders.size === 1;
    });
    await cluster.settled();
    return [...watcher.holders, ...machines.filter((node) => !watcher.holders.has(node))] as [
      Machine,
      Machine,
    ];
  };
  let [active, idle] = await repair();
  if (product === 'holdfast') {
    // docs/two-machines.md asks for one test of the fence device.
    await active.client.fence({ node: idle.name, action: 'reboot' }, { timeoutMs: 60_000 });
    await until('the test of the fence device', 60_000, () => power.executed.length > 0);
    [active, idle] = await repair();
  }
  const observer = cluster.observe();
  for (const [name, event] of Object.entries(EVENTS)) {
    const beganMs = Date.now();
    await event(cluster, active, idle);
    const next = await repair();
    const resets = (node: Machine) =>
      power.executed.filter(({ machine, atMs }) => machine === node.name && atMs >= beganMs).length;
    const outage = viewSince(observer, beganMs).awayMs;
    record(
      { outage, 'resets of the active node': resets(active), 'resets of the idle node': resets(idle) },
      name,
    );
    [active, idle] = next;
  }
}
