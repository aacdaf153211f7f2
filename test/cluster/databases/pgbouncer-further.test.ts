// @module-tag soak

import { describe, expect, test } from 'vitest';
import { until } from '../../harness/timing.ts';
import { reason, usePooledDatabase } from './fixtures/pooled-database.ts';

describe.skipIf(reason)('PostgreSQL behind PgBouncer', () => {
  const { cluster, pooler, holdfast, isPaused, awaitWritable, primary, underLoad, startLongQuery } =
    usePooledDatabase();

  test('a pooler that is down causes only a warning, and is repointed when it returns', async () => {
    pooler.kill();
    await holdfast(`db switchover --to ${(await primary()).name === 'm2' ? 'm3' : 'm2'}`);
    const warnings = async () => (await cluster.status()).warnings.join();
    await expect.poll(warnings).toMatch(/poolers is degraded on m\d: pooler 10.77.2.254: .*refused/);
    await pooler.start();
    await awaitWritable();
    await expect.poll(warnings).not.toContain('degraded');
    await holdfast('status --wait well');
  });

  test('stopping the resource itself pauses nothing', async () => {
    const node = await primary();
    await node.holdfast('resource stop poolers --wait');
    expect(await isPaused()).toBe(false);
    await node.holdfast('resource start poolers --wait');
  });

  test('20 switchovers, restarts and a rolling reboot fail no transaction', async () => {
    const complaints = await underLoad(async () => {
      for (let round = 0; round < 20; round++) await holdfast('db switchover');
      await holdfast('db restart');
      await holdfast('resource restart pgs');
      for (const machine of cluster.machines) {
        await primary();
        await cluster.rebootCleanly(machine);
      }
    });
    expect(complaints).toEqual([]);
  });

  test('a pause ends although all daemons die during it', async () => {
    await holdfast('resource param poolers set pause_timeout 10s --wait');
    const node = await primary();
    await startLongQuery();
    await node.holdfast(`node standby ${node.name}`);
    await until('the pause', 20_000, isPaused);
    await Promise.all(cluster.machines.map((each) => each.signalDaemon('KILL')));
    await expect.poll(isPaused).toBe(false);
    await awaitWritable();
  });
});
