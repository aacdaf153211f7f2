// @module-tag soak

import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`settings of PostgreSQL: skipped, ${reason}`);

/** Imitates a database that predates the cluster, with an unlogged table and a leftover recovery target. */
const EXISTING = `
echo 'create unlogged table cache as select generate_series(1, 1000)' |
  su postgres -c '${PROGRAMS}/postgres --single -D /srv/pg/data postgres' > /dev/null &&
echo "recovery_target_time = '2099-01-01 00:00:00+00'" >> /srv/pg/data/postgresql.auto.conf`;

describe.skipIf(reason)('a DBA changes PostgreSQL settings', () => {
  const databases = new DatabaseCluster({
    ...holdfastPostgres,
    prepare: async (cluster) => {
      await holdfastPostgres.prepare(cluster);
      await cluster.machines[0]?.script(EXISTING);
    },
  });
  const { cluster } = databases;
  const sql = async (machine: Machine, statement: string) =>
    (await machine.exec(...holdfastPostgres.client(), '-c', statement)).trim();
  const standbysOf = (primary: Machine) => cluster.machines.filter((each) => each !== primary);
  const fileOf = ({ disk }: Machine, name: string) => join(disk, 'pg/data', name);
  const awaitHealthy = () =>
    until('a primary with two synchronous standbys', 120_000, async () => {
      const primary = cluster.machine(await databases.ready());
      const text = await primary.holdfast('db status');
      if (text.match(/; synchronous/g)?.length !== 2 || !text.includes('any one of')) throw new Error(text);
      return primary;
    });
  const restart = async () => {
    await (await awaitHealthy()).holdfast('resource restart pg');
    return awaitHealthy();
  };

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40));
  });

  test('unlogged tables survive the first start and a restart', async () => {
    expect(await sql(await awaitHealthy(), 'select count(*) from cache')).toBe('1000');
    expect(await sql(await restart(), 'select count(*) from cache')).toBe('1000');
  });

  test('max_connections can be lowered', async () => {
    await awaitHealthy();
    for (const machine of cluster.machines)
      appendFileSync(fileOf(machine, 'postgresql.conf'), 'max_connections = 50\n');
    expect(await sql(await restart(), 'show max_connections')).toBe('50');
    await restart();
    for (const machine of cluster.machines) expect(await sql(machine, 'show max_connections')).toBe('50');
  });

  test('max_connections can be raised on the primary alone, and a failover still works', async () => {
    await sql(await awaitHealthy(), 'alter system set max_connections = 120');
    const primary = await restart();
    expect(await sql(primary, 'show max_connections')).toBe('120');
    for (const standby of standbysOf(primary))
      await until(
        'the higher value',
        60_000,
        async () => (await sql(standby, 'show max_connections')) === '120',
      );
    await awaitHealthy();
    const { lost } = await databases.underWriteLoad(() => cluster.powerOff(primary));
    expect(lost).toEqual([]);
    await awaitHealthy();
  });

  test('paused standbys cause a warning, and the primary is not safe to lose', async () => {
    const primary = await awaitHealthy();
    for (const standby of standbysOf(primary)) await sql(standby, 'select pg_wal_replay_pause()');
    const loss = new RegExp(
      `A failure of ${primary.name} would (stop vip and )?leave pg without a promoted instance`,
    );
    await until('the warning', 60_000, async () => {
      const text = (await primary.holdfast('status || true')).replace(/\s+/g, ' ');
      if (!text.includes('WAL replay is paused') || !loss.test(text)) throw new Error(text);
      return true;
    });
    for (const standby of standbysOf(primary)) await sql(standby, 'select pg_wal_replay_resume()');
  });

  test('standbys that were locked out for over a minute keep their data', async () => {
    const primary = await awaitHealthy();
    const asides = () =>
      cluster.machines
        .flatMap(({ disk }) => readdirSync(join(disk, 'pg')))
        .filter((name) => /aside/.test(name));
    const [before, path] = [asides(), fileOf(primary, 'pg_hba.conf')];
    const allowed = readFileSync(path, 'utf8');
    // Delay each standby's next connection attempt until well after its next monitor.
    for (const standby of standbysOf(primary)) {
      await sql(standby, "alter system set wal_retrieve_retry_interval = '28s'");
      await sql(standby, 'select pg_reload_conf()');
    }
    writeFileSync(path, `host replication all 10.77.0.0/16 reject\n${allowed}`);
    await sql(primary, 'select pg_reload_conf(), pg_terminate_backend(pid) from pg_stat_replication');
    await pause(70_000);
    writeFileSync(path, allowed);
    await sql(primary, 'select pg_reload_conf()');
    await awaitHealthy();
    expect(asides()).toEqual(before);
  });
});
