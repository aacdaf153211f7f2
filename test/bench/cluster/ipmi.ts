// Failovers with Debian's fence_ipmilan, each on a new cluster whose configuration is being written.
import { crash } from '../../harness/products/crash.ts';
import type { Setup } from '../../harness/products/product-cluster.ts';
import { bmcSkipReason } from '../../harness/rack/bmc.ts';
import { until } from '../../harness/timing.ts';
import { openCluster, type Run } from './scenario.ts';

const WRITE_INTERVAL_MS = 100;
const WARM_UP_WRITES = 20;

const SETUP: Partial<Setup> = {
  fencing: 'ipmi',
  vip: 'IPaddr2',
  // The load of the shared host must not throttle a node.
  unthrottled: true,
  pacemaker: {
    // These only shorten the first start, and keep it free of fencing.
    properties: { 'dc-deadtime': '2s', 'startup-fencing': 'false' },
    totem: { token_coefficient: 0 },
  },
};

/** Runs `event` during a stream of writes. A write may fail in a failover, and is skipped while another is pending. */
async function whileWriting<T>(
  write: (value: string) => Promise<unknown>,
  event: () => Promise<T>,
): Promise<T> {
  let [written, isPending] = [0, false];
  const timer = setInterval(async () => {
    if (isPending) return;
    isPending = true;
    await write(String(Date.now())).then(
      () => written++,
      () => undefined,
    );
    isPending = false;
  }, WRITE_INTERVAL_MS);
  try {
    await until('the first writes', 30_000, () => written >= WARM_UP_WRITES);
    return await event();
  } finally {
    clearInterval(timer);
  }
}

export async function ipmi({ product, reps, record }: Run): Promise<void> {
  const reason = bmcSkipReason();
  if (reason) throw new Error(reason);
  for (let rep = 0; rep < reps; rep++)
    for (const nodes of [2, 3])
      for (const fault of ['powerOff', 'hang'] as const) {
        const cluster = await openCluster(product, { ...SETUP, nodes });
        const victim = cluster.machine('m1');
        await cluster.placeAddress(victim);
        const { crashedMs, repliedMs } = await whileWriting(
          (value) => cluster.write(cluster.machine('m2'), value),
          () => crash(cluster, victim, fault),
        );
        if (cluster.power.executed.some(({ machine, atMs }) => machine !== victim.name || atMs < crashedMs))
          throw new Error('a healthy node was fenced');
        console.log(`${product}, ${nodes} nodes, ${fault}: ${Math.round(repliedMs - crashedMs)} ms`);
        record({ outage: repliedMs - crashedMs }, `${nodes}.${fault}`);
      }
}
