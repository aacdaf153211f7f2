// @module-tag soak

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`slots, tablespaces and the lag limit of PostgreSQL: skipped, ${reason}`);
const version = reason
  ? 0
  : Number(/ (\d+)/.exec(execFileSync(`${PROGRAMS}/postgres`, ['-V']).toString())?.[1]);
if (!reason && version < 17)
  console.warn('logical slots: skipped, they need PostgreSQL 17 (HOLDFAST_POSTGRES)');

/** Only the slots retain WAL. */
const SETTINGS = "printf 'wal_level = logical\\nwal_keep_size = 0\\n' >> /srv/pg/data/postgresql.conf";

describe.skipIf(reason)('slots, tablespaces and the lag limit of PostgreSQL', () => {
  const databases = new DatabaseCluster({
    ...holdfastPostgres,
    prepare: async (cluster) => {
      await holdfastPostgres.prepare(cluster);
      await cluster.machines[0]?.script(SETTINGS);
    },
  });
  const { cluster } = databases;
  const sql = async (machine: Machine, statement: string) =>
    (await machine.exec(...holdfastPostgres.client(), '-c', statement)).trim();
  const standbysOf = (primary: Machine) => cluster.machines.filter((each) => each !== primary);
  const asidesOf = ({ disk }: Machine) => readdirSync(join(disk, 'pg')).filter((name) => /aside/.test(name));
  const awaitHealthy = () =>
    until('a primary with two synchronous standbys that use their slots', 120_000, async () => {
      const primary = cluster.machine(await databases.ready());
      const text = await primary.holdfast('db status');
      const used = await sql(
        primary,
        "select count(*) from pg_replication_slots where active and slot_name ~ '^hold'",
      );
      if (text.match(/synchronous$/gm)?.length !== 2 || used !== '2') throw new Error(`${text}${used} slots`);
      return primary;
    });

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40));
  });

  test('a standby that was down during a failover gets its WAL from the new primary', async () => {
    const primary = await awaitHealthy();
    const [away, successor] = standbysOf(primary) as [Machine, Machine];
    await primary.holdfast(`node standby ${away.name}`);
    await until('one standby', 60_000, async () =>
      (await primary.holdfast('db status')).includes(`commits wait for ${successor.name}\n`),
    );
    for (let each = 0; each < 4; each++) {
      await sql(primary, `create table filler${each} (); select pg_switch_wal()`);
      for (const machine of [primary, successor]) await sql(machine, 'checkpoint');
    }
    expect((await databases.underWriteLoad(() => databases.killServer(primary.name))).lost).toEqual([]);
    await sql(successor, 'checkpoint');
    await successor.holdfast(`node online ${away.name}`);
    await awaitHealthy();
    expect(cluster.machines.flatMap(asidesOf)).toEqual([]);
  });

  test.skipIf(version < 17)('a logical slot survives a switchover and a failover', async () => {
    let primary = await awaitHealthy();
    await sql(primary, 'create table events (v integer)');
    await sql(
      primary,
      "select pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)",
    );
    const consume = (machine: Machine) =>
      sql(machine, "select data from pg_logical_slot_get_changes('feed', null, null)");
    const isReady =
      "select synced and not temporary and invalidation_reason is null from pg_replication_slots where slot_name = 'feed'";
    const switchover = async () => {
      await primary.holdfast(`node standby ${primary.name}`);
      await until(
        'another primary',
        60_000,
        async () => ![undefined, primary.name].includes(await databases.promoted()),
      );
      await primary.holdfast(`node online ${primary.name}`);
    };
    for (const [value, event] of [switchover, () => databases.killServer(primary.name)].entries()) {
      await until('the slot on both standbys', 120_000, async () => {
        await sql(primary, 'select pg_current_xact_id(), pg_log_standby_snapshot()');
        await consume(primary);
        return (await Promise.all(standbysOf(primary).map((each) => sql(each, isReady)))).join() === 't,t';
      });
      expect((await sql(primary, 'show synchronized_standby_slots')).split(',')).toHaveLength(2);
      await sql(primary, `insert into events values (${value})`);
      const before = primary;
      await event();
      await until('another primary', 60_000, async () => (await databases.ready()) !== before.name);
      primary = await awaitHealthy();
      expect(await consume(primary)).toContain(`events: INSERT: v[integer]:${value}`);
    }
    await sql(primary, "select pg_drop_replication_slot('feed')");
  });

  test('a replica with a tablespace is rebuilt, and the old tablespace is kept with the old data', async () => {
    const primary = await awaitHealthy();
    for (const machine of cluster.machines)
      await machine.exec('install', '-d', '-o', 'postgres', '/srv/pg/space');
    await sql(primary, "create tablespace space location '/srv/pg/space'");
    await sql(primary, 'create table spaced tablespace space as select 7 as v');
    const [standby] = standbysOf(primary) as [Machine];
    await until('the table', 30_000, async () => (await sql(standby, 'select v from spaced')) === '7');
    // Leave the marker file of a `pg_rewind` that failed halfway.
    await standby.exec('sh', '-c', `touch /srv/pg/data.rewinding; kill -9 $(${holdfastPostgres.serverPid})`);
    await until('both folders set aside', 60_000, () => asidesOf(standby).length === 2);
    await until('the new replica', 120_000, async () => (await sql(standby, 'select v from spaced')) === '7');
    const [data = '', space] = asidesOf(standby).sort();
    const links = join(standby.disk, 'pg', data, 'pg_tblspc');
    expect(readdirSync(links).map((name) => readlinkSync(join(links, name)))).toEqual([`/srv/pg/${space}`]);
  });

  test('status says when no standby is within the lag limit, and a failover works when one is', async () => {
    const first = await awaitHealthy();
    await first.holdfast('resource stop pg');
    await first.holdfast('resource param pg set synchronous off');
    await first.holdfast('resource param pg set maximum_lag_on_failover 1048576');
    await first.holdfast('resource start pg');
    const primary = cluster.machine(await until('a primary', 60_000, () => databases.promoted()));
    const awaitStatusText = (wanted: RegExp) =>
      until(wanted.source, 60_000, async () => {
        const text = (await primary.holdfast('status || true')).replace(/\s+/g, ' ');
        if (!wanted.test(text)) throw new Error(text);
        return true;
      });
    const rules = async (edit: string) => {
      await primary.exec('sed', '-i', edit, '/srv/pg/data/pg_hba.conf');
      await sql(primary, 'select pg_reload_conf(), pg_sleep(0.5)');
    };
    await awaitStatusText(/The cluster can survive the failure of any 1/);
    await rules('1i host replication all 10.77.0.0/16 reject');
    await sql(primary, 'select pg_terminate_backend(pid) from pg_stat_replication');
    await sql(primary, 'create table large as select generate_series(1, 100000)');
    await awaitStatusText(
      new RegExp(`A failure of ${primary.name} would (stop vip and )?leave pg without a promoted instance`),
    );
    await rules('1d');
    await awaitStatusText(/The cluster can survive the failure of any 1/);
    await cluster.powerOff(primary);
    await until('the rows on a new primary', 60_000, async () =>
      (await databases.queryPrimary('select count(*) from large;')).includes('100000'),
    );
  });
});
