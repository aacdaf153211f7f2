// @module-tag soak

import { describe, expect, test } from 'vitest';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';
import { reason, usePooledDatabase } from './fixtures/pooled-database.ts';

describe.skipIf(reason)('PostgreSQL behind PgBouncer', () => {
  const { cluster, pooler, holdfast, isPaused, awaitWritable, primary, underLoad, startLongQuery } =
    usePooledDatabase();

  const warnings = async () => (await cluster.status()).warnings.join();
  const restartPooler = async (edit?: (text: string) => string) => {
    pooler.kill();
    await expect.poll(() => pooler.admin('SHOW VERSION').catch(() => 'down')).toBe('down');
    await pooler.start(edit);
  };

  test('neither the first load nor a planned stop is a critical incident', async () => {
    const node = await primary();
    await node.holdfast('resource stop pg --wait');
    await pause(14_000);
    const status = await node.holdfast('status').catch(String);
    expect(status).toContain('it depends on pg, which is disabled');
    await node.holdfast('resource start pg --wait 2min');
    await primary();
    expect(await node.holdfast('history --all --json')).not.toMatch(/"severity": ?"critical"/);
  });

  test('a pooler that is down causes a warning, and refuses a switchover and a drain', async () => {
    const node = await primary();
    pooler.kill();
    await expect.poll(warnings).toMatch(/poolers is degraded on m\d: pooler 10.77.2.254: .*refused/);
    await expect(node.holdfast('db switchover --wait 2s')).rejects.toThrow('repair poolers, or stop it');
    await expect(node.holdfast('node drain --within 3s -- true')).rejects.toThrow('poolers is degraded');
    await pooler.start();
    await awaitWritable();
    await expect.poll(warnings).not.toContain('degraded');
    expect(await primary()).toBe(node);
  });

  test('a pooler with several processes causes a warning', async () => {
    await restartPooler((text) => `${text}so_reuseport = 1\n`);
    await expect.poll(warnings).toContain('so_reuseport is on');
    await restartPooler();
    await expect.poll(warnings).not.toContain('degraded');
  });

  test('a pooler that leads to a replica causes a warning, or with config_directory loses its sessions', async () => {
    const node = await primary();
    const replica = addressOf('public', node.name === 'm1' ? 2 : 1);
    await restartPooler((text) =>
      text.replace(/host=\S+/, `host=${replica}`).replace('= transaction', '= session'),
    );
    const client = await startLongQuery();
    await expect.poll(warnings).toContain(`it is connected to ${replica}, which is not the primary`);
    await node.holdfast(`resource param poolers set config_directory ${pooler.directory}`);
    await expect.poll(() => client.exitCode).toBe(2);
    await awaitWritable();
    await node.holdfast('resource param poolers delete config_directory --wait');
    await restartPooler();
    await expect.poll(warnings).not.toContain('degraded');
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
