// The scenarios for speed and cost without failures.
import type { Machine } from '../../harness/namespaces/machine.ts';
import { dummyIds } from '../../harness/products/product-cluster.ts';
import { pause, until } from '../../harness/timing.ts';
import { compile } from './compile.ts';
import { addCluster, meanOf, openCluster, type Run, USUAL_SETUP } from './scenario.ts';
import { cpuMs, memoryMib } from './usage.ts';

/** One monitor interval. */
export const SAMPLE_MS = 10_000;
const RESOURCES = 100;
const MANY_RESOURCES = 500;
const STATUS_CALLS = 20;
const WARM_UP_WRITES = 300;
const WRITE_ROUND_S = 3;

/** Pacemaker has its configuration on disk at its first start. Holdfast has it once the cluster has been formed. */
export async function cold({ product, reps, record }: Run): Promise<void> {
  for (let rep = 0; rep < reps; rep++) {
    const holdfast = { properties: { 'unsafe-recovery': 'true' } };
    const cluster = await openCluster(product, { vip: 'IPaddr2', dummies: 2, holdfast });
    if (product === 'holdfast') {
      await Promise.all(cluster.machines.map((node) => cluster.powerOff(node)));
      await cluster.bootTogether(cluster.machines);
    }
    const { watcher, launchedMs } = cluster;
    const first = await until('a start', 120_000, () =>
      watcher.events.find(({ atMs }) => atMs >= launchedMs),
    );
    record({ 'first resource': first.atMs - launchedMs });
  }
}

export async function batch({ product, reps, record }: Run): Promise<void> {
  const cluster = await openCluster(product, { unthrottled: true });
  const { watcher } = cluster;
  for (let rep = 0; rep < reps; rep++) {
    const ids = dummyIds(RESOURCES, `r${rep}-`);
    const beganMs = Date.now();
    await cluster.addDummies(ids);
    await until('all starts', 600_000, () => watcher.dummies === RESOURCES);
    record({ 'all started': (watcher.events.at(-1)?.atMs ?? Number.NaN) - beganMs });
    await cluster.settled(600_000);
    await cluster.removeDummies(ids);
    await until('all stops', 600_000, () => watcher.dummies === 0);
    await cluster.settled(600_000);
  }
}

export async function idle(run: Run): Promise<void> {
  for (const dummies of [0, RESOURCES]) {
    const cluster = await openCluster(run.product, { dummies, unthrottled: true });
    await until('all starts', 200_000, () => cluster.watcher.dummies === dummies);
    await cluster.settled();
    await sampleCost(run, cluster.machines, dummies);
  }
}

/** The products run side by side, so that other load on the host affects both alike. The slower one starts first. */
export async function monitors(runs: readonly Run[]): Promise<void> {
  const started = [];
  for (const run of runs.toReversed()) started.push({ run, cluster: await startMany(run.product) });
  await Promise.all(started.map(({ run, cluster }) => sampleCost(run, cluster.machines, MANY_RESOURCES)));
}

/**
 * Each of Pacemaker's results takes time in proportion to the CIB, and it restarts daemons that fall far behind. It
 * therefore runs few actions at once, and records neither probes nor pending actions. None of that affects a monitor.
 */
async function startMany(product: Run['product']) {
  const properties = { 'dc-deadtime': '2s', 'batch-limit': '10', 'enable-startup-probes': 'false' };
  const cluster = await addCluster(product, { ...USUAL_SETUP, unthrottled: true, pacemaker: { properties } });
  if (product === 'pacemaker')
    await cluster.runTools(cluster.machine('m1'), 'crm_attribute -t op_defaults -n record-pending -v false');
  await cluster.addDummies(dummyIds(MANY_RESOURCES));
  await until('all starts', 600_000, () => cluster.watcher.dummies === MANY_RESOURCES);
  await cluster.settled(600_000);
  return cluster;
}

async function sampleCost({ reps, settleMs, record }: Run, nodes: readonly Machine[], dummies: number) {
  await pause(settleMs);
  for (let rep = 0; rep < reps; rep++) {
    const [beforeMs, beganMs] = [meanOf(nodes, cpuMs), Date.now()];
    await pause(SAMPLE_MS);
    const cpu = ((meanOf(nodes, cpuMs) - beforeMs) * 60_000) / (Date.now() - beganMs);
    record({ cpu, memory: meanOf(nodes, memoryMib) }, String(dummies));
  }
}

/** The CPU time of a call is that of all nodes together, including the daemons. */
export async function status({ product, reps, record }: Run): Promise<void> {
  const cluster = await openCluster(product, { fencing: true, vip: 'IPaddr2', dummies: 2 });
  const node = cluster.machine('m3');
  const command = `${cluster.statusCommand(node)} > /dev/null || exit 1\n`;
  const totalMs = () => meanOf(cluster.machines, cpuMs) * cluster.machines.length;
  await cluster.runWrapped(node, command);
  await pause(2000);
  for (let rep = 0; rep < reps; rep++) {
    const beforeMs = totalMs();
    await cluster.runWrapped(node, command.repeat(STATUS_CALLS));
    record({ cpu: (totalMs() - beforeMs) / STATUS_CALLS });
  }
}

/** A first round warms the daemons up, and shows how many writes fill the seconds of a round. */
export async function writes({ product, reps, record }: Run): Promise<void> {
  const program = await compile(product === 'holdfast' ? 'api_write' : 'cib_write');
  const cluster = await openCluster(product, { dummies: 3, unthrottled: true });
  const measureRate = async (clients: number, total: number) => {
    const leader = await cluster.settled();
    const count = Math.ceil(total / clients);
    const args = [...(product === 'holdfast' ? [leader.socket] : []), String(count)];
    const beganMs = performance.now();
    await Promise.all(dummyIds(clients, 'w').map((tag) => leader.exec(program, ...args, tag)));
    return (count * clients * 1000) / (performance.now() - beganMs);
  };
  for (const clients of [1, 4]) {
    let rate = await measureRate(clients, WARM_UP_WRITES);
    for (let rep = 0; rep < reps; rep++) {
      rate = await measureRate(clients, rate * WRITE_ROUND_S);
      record({ rate }, String(clients));
    }
  }
}
