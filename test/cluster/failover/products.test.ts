// @module-tag soak

import { expect, onTestFinished, test } from 'vitest';
import { machineOf, viewSince } from '../../harness/clients/client-view.ts';
import { crash } from '../../harness/products/crash.ts';
import type { Setup } from '../../harness/products/product-cluster.ts';
import { PRODUCTS, type Product, productSkipReason } from '../../harness/products/products.ts';
import { GENEROUS_TIMING, until } from '../../harness/timing.ts';

const SETUP: Setup = {
  nodes: 3,
  detectionMs: GENEROUS_TIMING.detectionTimeoutMs,
  vip: 'IPaddr2',
  dummies: 0,
  fencing: true,
  // By default Pacemaker waits 20 s for its first election, and then fences the nodes that are late.
  pacemaker: {
    properties: { 'dc-deadtime': '2s', 'startup-fencing': 'false' },
    totem: { token_coefficient: 0 },
  },
  // With adjacent priorities, the timers of both backups expire within milliseconds and both may take over.
  keepalived: { priorityStep: 100 },
};

for (const product of Object.keys(PRODUCTS) as Product[]) {
  const reason = productSkipReason(product);
  if (reason) console.warn(`a crash under ${product}: skipped, ${reason}`);

  test.skipIf(reason)(
    `${product} moves the virtual IP of a crashed node to exactly one other node`,
    async () => {
      const cluster = new PRODUCTS[product](SETUP);
      onTestFinished(() => cluster.close());
      await cluster.open();
      const victim = cluster.machine('m1');
      await cluster.placeAddress(victim);
      const observer = cluster.observe();
      const repliesOf = (name: string) => observer.arp.filter((reply) => machineOf(reply) === name).length;
      await until('a reply from the first holder', 30_000, () => repliesOf(victim.name) > 0);

      const { successor } = await crash(cluster, victim);

      await until('twenty replies from the successor', 30_000, () => repliesOf(successor.name) >= 20);
      expect(viewSince(observer, 0).servedBy).toEqual([victim.name, successor.name]);
      expect([...cluster.watcher.holders].map(({ name }) => name)).toEqual([successor.name]);
    },
  );
}
