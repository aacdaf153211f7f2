// @module-tag system

import { describe, expect, test } from 'vitest';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { scaled, until } from '../../harness/timing.ts';
import { reason, usePool } from './pool-cluster.ts';

describe.skipIf(reason)('a pool whose servers and balancers run on cluster nodes', () => {
  const { cluster, answers, next, failures, director } = usePool();

  test("no request fails while a server's node goes into standby and comes back", async () => {
    const since = answers.length;
    const front = await director();
    const other = cluster.machines.find(({ name }) => name !== front)!.name;
    await cluster.machine(front).holdfast(`node standby ${other}`);
    await until('the others alone', 30_000, async () => !(await next(10)).includes(other));
    // A server stops getting new clients before it has left the pool, so poll the status.
    await expect
      .poll(() => cluster.machine(front).holdfast('pool status balancers'), { timeout: scaled(60_000) })
      .toContain(`balancer on ${front}: ${VIRTUAL_IP}:80, 2 of 2 servers receiving traffic`);
    const typo = cluster.machine(front).holdfast('resource param balancer set servers 10.77.2.300:80');
    await expect(typo).rejects.toThrow('has no valid IP address');
    await cluster.machine(front).holdfast(`node online ${other}`);
    await until(`answers of ${other}`, 30_000, async () => (await next(10)).includes(other));
    expect(await director()).toBe(front);
    expect(failures(since)).toEqual([]);
  });

  test('clients are served again after the virtual IP moves and after its node is lost', async () => {
    const before = await director();
    const target = cluster.machines.find(({ name }) => name !== before)!.name;
    const since = answers.length;
    await cluster.machine(before).holdfast(`resource move vip ${target}`);
    await until('the move', 30_000, async () => (await director()) === target);
    await next(40);
    console.log(`planned move: ${failures(since).length} of ${answers.length - since} requests failed`);
    await cluster.powerOff(cluster.machine(target));
    await until('another balancer', 60_000, async () => (await director()) !== target);
    // An earlier request may still be waiting for the lost node.
    await until('answers alone', 30_000, async () =>
      (await next(40)).every((line) => !line.startsWith('failed')),
    );
  });
});
