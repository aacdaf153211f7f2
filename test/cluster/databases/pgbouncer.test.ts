// @module-tag system

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { SHIPPED_TIMING, scaled, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PgBouncer } from './fixtures/pgbouncer.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ??
  (['/usr/sbin/pgbouncer', `${PROGRAMS}/pgbench`].every(existsSync)
    ? undefined
    : 'pgbouncer or PostgreSQL is not installed');
if (reason) console.warn(`PostgreSQL behind PgBouncer: skipped, ${reason}`);

const SOAK = { tags: 'soak' };

describe.skipIf(reason)('PostgreSQL behind PgBouncer', () => {
  const database = new DatabaseCluster(holdfastPostgres);
  const { cluster } = database;
  const pooler = new PgBouncer(cluster.network);
  const holdfast = async (command: string) => (await primary()).holdfast(command, scaled(240_000));
  const isPaused = async () => /^app\|.*\|1\|0$/m.test(await pooler.admin('SHOW DATABASES'));
  const awaitWritable = () =>
    until(
      'a writable server',
      60_000,
      async () => (await pooler.query('select pg_is_in_recovery()')) === 'f',
    );

  function primary(): Promise<Machine> {
    return until('a primary that is safe to lose', 120_000, async () => {
      await cluster.settled();
      const node = cluster.machine(await database.ready());
      return (await node.holdfast('db status')).match(/; synchronous$/gm)?.length === 2 && node;
    });
  }

  async function underLoad(work: () => Promise<unknown>): Promise<string[]> {
    const stop = await pooler.startBench();
    onTestFinished(() => void stop());
    await work();
    const count = () => pooler.query('select count(*) from pgbench_history');
    const before = await count();
    await expect
      .soft(until('another transaction', 20_000, async () => (await count()) !== before))
      .resolves.toBe(true);
    console.log(`the longest pause took ${await pooler.longestPauseMs()} ms`);
    return stop();
  }

  /** Opens a transaction that does not end by itself. */
  async function startLongQuery() {
    const client = cluster.network.followClient(
      `${PROGRAMS}/psql`,
      [pooler.login, '-c', 'select pg_sleep(3600)'],
      () => undefined,
    );
    onTestFinished(() => void client.kill('SIGKILL'));
    await until('the query', 20_000, () =>
      pooler.query("select 1 from pg_stat_activity where wait_event = 'PgSleep'"),
    );
    return client;
  }

  beforeAll(async () => {
    await cluster.open(3, SHIPPED_TIMING);
    cluster.observer?.stop();
    await Promise.all([holdfastPostgres.prepare(cluster), pooler.start()]);
    await cluster.configure(await pooler.configurationFor(cluster));
    await primary();
  });

  afterAll(async () => {
    pooler.close();
    await database.close();
  });

  afterEach(({ task }) => {
    if (task.result?.state === 'fail') console.error(cluster.logs());
  });

  test('a switchover fails no transaction', async () => {
    expect(await underLoad(() => holdfast('db switchover'))).toEqual([]);
  });

  test('a power loss repoints the pooler, and ends the transactions of the lost primary', async () => {
    const lost = await primary();
    const client = await startLongQuery();
    await cluster.cut(lost, ['public']);
    await cluster.powerOff(lost);
    await awaitWritable();
    await expect.poll(() => client.exitCode).toBe(2);
  });

  test('a pooler that is down causes only a warning, and is repointed when it returns', SOAK, async () => {
    pooler.kill();
    await holdfast(`db switchover --to ${(await primary()).name === 'm2' ? 'm3' : 'm2'}`);
    const warnings = async () => (await cluster.status()).warnings.join();
    await expect.poll(warnings).toMatch(/poolers is degraded on m\d: pooler 10.77.2.254: .*refused/);
    await pooler.start();
    await awaitWritable();
    await expect.poll(warnings).not.toContain('degraded');
    await holdfast('status --wait well');
  });

  test('stopping the resource itself pauses nothing', SOAK, async () => {
    const node = await primary();
    await node.holdfast('resource stop poolers --wait');
    expect(await isPaused()).toBe(false);
    await node.holdfast('resource start poolers --wait');
  });

  test('20 switchovers, restarts and a rolling reboot fail no transaction', SOAK, async () => {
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

  test('a pause ends although all daemons die during it', SOAK, async () => {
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
