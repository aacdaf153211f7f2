// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`failures of PostgreSQL: skipped, ${reason}`);

/** Moves the WAL of the first node to a small file system of its own. */
const SMALL_DISK = `
install -d -o postgres /srv/pg/small && mount -t tmpfs -o size=400m tmpfs /srv/pg/small &&
mv /srv/pg/data/pg_wal /srv/pg/small/log && ln -s ../small/log /srv/pg/data/pg_wal`;
/** Fills the WAL file system until 48 MB are left. */
const FILL = `
free=$(df --output=avail -B 1M /srv/pg/small | tail -n 1) && fallocate -l $((free - 48))M /srv/pg/small/full`;

/** These failures are known weak points of other managers of replicated databases. */
describe.skipIf(reason)('a PostgreSQL database with standbys', () => {
  const databases = new DatabaseCluster({
    ...holdfastPostgres,
    prepare: async (cluster) => {
      await holdfastPostgres.prepare(cluster);
      await cluster.machines[0]?.script(SMALL_DISK);
    },
  });
  const { cluster } = databases;
  const sql = (name: string, ...statements: string[]) =>
    cluster.machine(name).exec(...holdfastPostgres.client(), ...statements.flatMap((each) => ['-c', each]));
  const others = (promoted: string) =>
    cluster.machines.map(({ name }) => name).filter((name) => name !== promoted);
  /** A command may time out on a busy host. These commands are idempotent, so they are retried. */
  const runWithRetry = (name: string, command: string) =>
    until(command, 90_000, async () => {
      await cluster.machine(name).holdfast(command);
      return true;
    });
  const databaseStatus = (name: string) => cluster.machine(name).holdfast('db status pg');
  /** Lets the primary commit without its standbys, until the test ends. */
  const allowOneDisk = async (name: string) => {
    await runWithRetry(name, 'resource param pg set synchronous on');
    onTestFinished(async () => {
      await runWithRetry(name, 'resource param pg set synchronous strict');
    });
  };

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  test('reports roles, WAL positions and the nodes that are safe to lose', async () => {
    const promoted = await databases.ready();
    const report = await until('a safe database', 30_000, async () => {
      const text = await databaseStatus(promoted);
      // Each standby reports at its next monitor that commits wait for it.
      return text.includes('safe to lose: any one of') && text.split('; synchronous').length > 2 && text;
    });
    expect(report).toMatch(new RegExp(`${promoted}\\s+primary\\s+\\d+:0/[0-9A-F]+`));
    expect(report.match(/replica .*replicating from .*; synchronous/g)).toHaveLength(2);
    expect(report).toContain('0 bytes lost');
  });

  test('keeps the primary whose WAL disk is nearly full until a standby with space can take over safely', async () => {
    const promoted = await databases.ready();
    expect(promoted).toBe('m1');
    const machine = cluster.machine(promoted);
    await allowOneDisk(promoted);
    for (const name of others(promoted)) await runWithRetry(promoted, `node standby ${name}`);
    await machine.script(FILL);
    await until('word of it', 30_000, async () => (await databaseStatus(promoted)).includes('is full'));
    // Wait for several monitors.
    await pause(8000);
    expect(await databases.promoted()).toBe(promoted);
    await databases.queryPrimary('create table written_without_room (value integer);');
    for (const name of others(promoted)) await runWithRetry(promoted, `node online ${name}`);
    const next = await until('a promoted instance elsewhere', 90_000, async () => {
      const name = await databases.promoted();
      return name !== undefined && name !== promoted && name;
    });
    const found = await until('its answer', 20_000, () =>
      sql(next, `select to_regclass('written_without_room')`),
    );
    expect(found).toBe('written_without_room\n');
    await machine.script('rm /srv/pg/small/full');
    await databases.repair(promoted);
  });

  test('has one primary after a standby was promoted by hand, and sets aside the writes made there', async () => {
    const promoted = await databases.ready();
    const [stray = ''] = others(promoted);
    const whileFollowing = async () => {
      const text = await databaseStatus(promoted);
      return new RegExp(`${stray}\\s+replica.*behind\\s+replicating from ${promoted}`).test(text) && text;
    };
    await until('the standby to follow', 60_000, whileFollowing);
    // Use one session and a local commit, because the next monitor turns this server back into a standby.
    const alone = 'set synchronous_commit = local';
    await sql(stray, 'select pg_promote()', alone, 'create table written_by_hand (value integer)');
    await databases.repair(stray);
    const follows = await until('the instance as a standby', 90_000, async () => {
      const text = await whileFollowing();
      return text !== false && text.includes('saved in') && text;
    });
    expect(await databases.promoted()).toBe(promoted);
    expect(follows).toMatch(new RegExp(`saved in ${stray}:/srv/pg/data.lost-`));
    expect(await sql(stray, `select to_regclass('written_by_hand') is null`)).toBe('t\n');
  });

  test('promotes no standby while only an unavailable node has the last commits', async () => {
    const promoted = await databases.ready();
    const [first = '', second = ''] = others(promoted);
    await allowOneDisk(promoted);
    for (const name of [first, second]) await runWithRetry(promoted, `node standby ${name}`);
    await until('a primary alone', 60_000, async () =>
      (await databaseStatus(promoted)).includes('commits do not wait for any replica'),
    );
    await databases.queryPrimary('create table written_alone (value integer);');
    await runWithRetry(promoted, `node standby ${promoted}`);
    await runWithRetry(promoted, `node online ${first}`);
    await pause(15_000);
    expect(await databases.promoted()).toBeUndefined();
    await runWithRetry(promoted, `node online ${promoted}`);
    expect(await databases.ready().catch(() => undefined)).toBe(promoted);
    expect(await sql(promoted, `select to_regclass('written_alone')`)).toBe('written_alone\n');
    await runWithRetry(promoted, `node online ${second}`);
  });

  test('waits for the last primary even if the replication record was deleted', async () => {
    const promoted = await databases.ready();
    const standbys = others(promoted);
    const slot = `select count(*) from pg_replication_slots where slot_name = 'holdfast_${promoted}'`;
    for (const name of standbys) await until('a slot', 60_000, async () => (await sql(name, slot)) === '1\n');
    await allowOneDisk(promoted);
    for (const name of standbys) await runWithRetry(promoted, `node standby ${name}`);
    await until('a primary alone', 60_000, async () =>
      (await databaseStatus(promoted)).includes('commits do not wait for any replica'),
    );
    await databases.queryPrimary('create table written_last (value integer);');
    await runWithRetry(promoted, `node standby ${promoted}`);
    await cluster.machine(promoted).holdfast('configure delete replication-of-pg');
    for (const name of standbys) await runWithRetry(promoted, `node online ${name}`);
    // This is longer than the agent waits at a first start for instances that have not reported.
    await pause(30_000);
    expect(await databases.promoted()).toBeUndefined();
    expect(await databaseStatus(promoted)).toContain(`${promoted} may have newer commits`);
    await runWithRetry(promoted, `node online ${promoted}`);
    expect(await sql(await databases.ready(), `select to_regclass('written_last')`)).toBe('written_last\n');
  });
});
