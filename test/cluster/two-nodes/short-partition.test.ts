// @module-tag soak

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { NO_TOLERANCE, pause, SHIPPED_TIMING, until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`a short silence: skipped, ${reason}`);

describe.skipIf(reason)('two nodes without a tolerance, whose fence device takes longer than a boot', () => {
  const cluster = new NamespaceCluster();
  const activeNode = async () =>
    cluster.machine(await until('the address', 30_000, () => cluster.holderOf('address')));

  beforeAll(async () => {
    await cluster.open(2, { ...SHIPPED_TIMING, ...NO_TOLERANCE });
    const socket = cluster.powerSocket;
    await cluster.configure(`
primitive power-m1 stonith:fence_rack meta provides=power params pcmk_host_list=m1 socket="${socket}"
primitive power-m2 stonith:fence_rack meta provides=power params pcmk_host_list=m2 socket="${socket}"
primitive address ocf:heartbeat:IPaddr2 params ip=${VIRTUAL_IP} cidr_netmask=24 op monitor interval=10s
rsc_defaults resource-stickiness=1`);
    await cluster.settled();
    cluster.power.delayMs = 3000;
    const { name, client } = await activeNode();
    await client.fence({ node: name === 'm1' ? 'm2' : 'm1', action: 'reboot' }, { timeoutMs: 60_000 });
    await cluster.settled();
  });

  afterAll(() => cluster.close());

  test.each([
    [500, 0],
    [1000, 1],
    [2000, 1],
  ])('a partition of %i ms causes at most %i reset', async (silenceMs, atMost) => {
    const serving = await activeNode();
    const idle = cluster.machine(serving.name === 'm1' ? 'm2' : 'm1');
    await pause(3000);
    const beganMs = Date.now();
    await cluster.cut(idle);
    await pause(silenceMs);
    await cluster.heal(idle);
    // A second fencing request would have been executed within this time.
    await pause(12_000);
    await cluster.settled();
    const reset = cluster.power.executed.filter(({ atMs }) => atMs > beganMs).map(({ machine }) => machine);
    expect(reset.filter((name) => name !== idle.name)).toEqual([]);
    expect(reset.length).toBeLessThanOrEqual(atMost);
    expect(viewSince(cluster.observer!, beganMs)).toMatchObject({ servedBy: [serving.name], awayMs: 0 });
  });
});
