// @module-tag soak

import { afterAll, describe, expect, test } from 'vitest';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`a standby without a link: skipped, ${reason}`);

describe.skipIf(reason)('a standby whose cable is pulled', () => {
  const cluster = new NamespaceCluster();
  afterAll(() => cluster.close());

  test('is not ready for the addresses of either agent until its link returns', async () => {
    await cluster.open(2);
    await cluster.configure(`${baseConfiguration(cluster)}
primitive own ocf:holdfast:vip params ip=10.77.2.101
group addresses vip own`);
    const holder = await until('the addresses', 30_000, () => cluster.holderOf('own'));
    const standby = cluster.machines.find(({ name }) => name !== holder)?.name;
    const setCable = (state: string) => cluster.network.run('ip', 'link', 'set', `${standby}-public`, state);
    const unready = async () => {
      const { readiness = [] } = await cluster.status();
      return readiness.filter(({ state }) => state === 'unready');
    };
    expect(await unready()).toEqual([]);
    await setCable('down');
    await until('the findings', 90_000, async () => (await unready()).length === 2);
    const finding = { nodes: [standby], reason: 'the interface eth2 has no link' };
    expect(await unready()).toMatchObject([finding, finding]);
    expect(await cluster.machine(holder).holdfast('status || true')).not.toContain(
      'can survive the failure of any',
    );
    await setCable('up');
    await until('the end of the findings', 40_000, async () => (await unready()).length === 0);
  });
});
