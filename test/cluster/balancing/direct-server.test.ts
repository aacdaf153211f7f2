// @module-tag system

import { expect, onTestFinished, test } from 'vitest';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';

const ADDRESS = addressOf('public', 101);

const reason = namespacesSkipReason();
if (reason) console.warn(`a direct-routing server: skipped, ${reason}`);

test.skipIf(reason)('a direct-routing server fails over, and never answers ARP for its address', async () => {
  const cluster = new NamespaceCluster();
  onTestFinished(() => cluster.close());
  await cluster.open(3);
  const observer = cluster.observe(ADDRESS);
  await cluster.configure(
    `${baseConfiguration(cluster)}primitive behind ocf:holdfast:direct-server params ip=${ADDRESS}`,
  );

  /** Waits for a server other than `former`, and sends it a packet for the address as a load balancer would. */
  async function reachServer(former?: string): Promise<string> {
    const name = await until('the server', 90_000, async () => {
      const holder = await cluster.holderOf('behind');
      return holder !== former && holder;
    });
    await cluster.network.run(
      'ip',
      'route',
      'replace',
      ADDRESS,
      'via',
      addressOf('public', Number(name.slice(1))),
    );
    expect(await cluster.network.run('ping', '-c1', '-W10', ADDRESS)).toContain('1 received');
    return name;
  }

  const first = await reachServer();
  cluster.power.keepsOff.add(first);
  await cluster.powerOff(cluster.machine(first));
  await reachServer(first);
  expect(cluster.power.executed.map(({ machine }) => machine)).toEqual([first]);
  expect([observer.running, observer.arp]).toEqual([true, []]);
});
