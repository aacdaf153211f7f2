// @module-tag soak

import { randomBytes } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { withAbruptServer } from '../../harness/clients/web-traffic.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { drop } from '../../harness/products/faults.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { NETWORKS } from '../../harness/rack/switch.ts';
import { SHIPPED_TIMING, scaled, until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`a pair without fencing: skipped, ${reason}`);

describe.skipIf(reason)('a pair without fencing', () => {
  const cluster = new NamespaceCluster();
  const ask = () => cluster.network.run('curl', '--noproxy', '*', '-fsm1', VIRTUAL_IP);

  beforeAll(async () => {
    // Without this, the switch would see the packets before they are cut into segments.
    cluster.equip = async (machine) =>
      void (await machine.script('for nic in eth0 eth1; do ip link set $nic gso_max_segs 1; done'));
    await cluster.open(2, SHIPPED_TIMING);
    cluster.observer?.stop();
    await cluster.configure(
      withAbruptServer(`primitive web systemd:nginx op monitor interval=10s
        primitive address ocf:holdfast:vip params ip=${VIRTUAL_IP} op monitor interval=10s
        group site web address
        location home site 100: m1`),
    );
    await until('an answer', 60_000, ask);
  });
  afterAll(() => cluster.close());
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') console.error(cluster.logs());
  });

  test('commits a large change across a path with a small MTU, and names that path', async () => {
    const m1 = cluster.machine('m1');
    // The join has closed a link already.
    const closedLinks = () => cluster.logs(10_000).split('"link-down"').length;
    const before = closedLinks();
    const end = await drop(cluster, 'ip length > 1300');
    await m1.holdfast(`node attribute m2 set filler ${randomBytes(2000).toString('hex')}`);
    const check = () => m1.holdfast('cluster check || true').then((text) => text.replace(/\s+/g, ' '));
    await expect
      .poll(check, { timeout: scaled(120_000), interval: 3000 })
      .toContain('large packets from m1 do not reach m2');
    expect(closedLinks()).toBe(before);
    await end();
  });

  test('restarts a crashed service and its address while the peer is off', async () => {
    const [m1, m2] = [cluster.machine('m1'), cluster.machine('m2')];
    await cluster.cut(m2, NETWORKS);
    await cluster.powerOff(m2);
    // The status shows no quorum as soon as the peer is silent. Rule 15 applies only once the lease has expired.
    await until('the end of the lease', 30_000, async () => (await m1.client.status()).leader === null);
    const server = () => m1.exec('pgrep', '-f', 'keep_alive.py serve');
    const before = await server();
    await m1.exec('kill', '-KILL', before.trim());
    await until('an answer', 20_000, ask);
    const after = await server();
    expect(after).not.toBe(before);
    await m1.holdfast('node confirm m2 --powered-off --reason test --yes');
    await m1.holdfast('status --wait well');
    expect(await server()).toBe(after);
  });
});
