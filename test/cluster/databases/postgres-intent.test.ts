// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`planned work on PostgreSQL: skipped, ${reason}`);

describe.skipIf(reason)('planned work on PostgreSQL', () => {
  const databases = new DatabaseCluster(holdfastPostgres);
  const { cluster } = databases;
  let [primary, replica, other] = [] as unknown as [Machine, Machine, Machine];
  const run = (command: string) => primary.holdfast(`${command} 2>&1`);
  const servers = () => Promise.all(cluster.machines.map((each) => each.script(holdfastPostgres.serverPid)));
  const shows = (pattern: RegExp) =>
    until(String(pattern), 60_000, async () => {
      const text = await primary.holdfast('db status');
      if (!pattern.test(text)) throw new Error(text);
      return true;
    });

  beforeAll(async () => {
    await databases.open();
    primary = cluster.machine(await databases.ready());
    [replica, other] = cluster.machines.filter((each) => each !== primary) as [Machine, Machine];
    await shows(/commits wait for 1 of.*any one of m1, m2, m3/s);
  });
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(20));
  });

  test('a parameter for replication is applied without a restart', async () => {
    const before = await servers();
    expect(await run('resource param pg set synchronous off')).not.toContain('restarts');
    await shows(/commits do not wait/);
    await run('resource param pg delete synchronous');
    await shows(/commits wait for 1 of/);
    expect(await servers()).toEqual(before);
  });

  test('only the node that is in maintenance is named as such', async () => {
    await run(`node maintenance ${replica.name}`);
    await shows(new RegExp(`in maintenance mode on ${replica.name}:`));
    await run(`node ready ${replica.name}`);
  });

  test('a replica with a ban on its promotion counts for nothing', async () => {
    await cluster.configure(`location late pgs role=Promoted -inf: ${other.name}`);
    await shows(new RegExp(`commits wait for ${replica.name}\n.*never promoted.*any one of m1, m2, m3`, 's'));
  });

  test('a switchover names the sessions that it ends, and begins with a checkpoint', async () => {
    const session = primary.spawnInteractive(...holdfastPostgres.client());
    session.stdin?.write('begin; select 1;\n');
    await primary.exec(...holdfastPostgres.client(), '-c', 'create table filler (n int)');
    await primary.exec(
      ...holdfastPostgres.client(),
      '-c',
      'insert into filler values (1); select pg_switch_wal();'.repeat(6),
    );
    await until('the report', 60_000, async () =>
      /"wantsCheckpoint": ?true/.test(await run('db status --json')),
    );
    await until('the note', 60_000, async () =>
      /in a transaction/.test(await run('db switchover --dry-run')),
    );
    expect(await run('db switchover')).toMatch(
      /note: the switchover ends.*requesting a checkpoint[^\n]*\nswitching over/s,
    );
  });

  test('a change that restarts the servers says so first', async () => {
    expect(await run('resource param pg set logfile /srv/pg/log')).toMatch(
      /^warning: this change restarts .*pg on m1, m2, m3.*\ndone/,
    );
    await databases.ready();
  });

  test('a single server is initialized only once, so that no new database hides a missing volume', async () => {
    await cluster.configure(
      'primitive one ocf:holdfast:database params pgdata=/run/one initdb=true port=5440',
    );
    await run('resource start one --wait 2min');
    await run('resource stop one --wait 2min');
    for (const each of cluster.machines) await each.exec('rm', '-rf', '/run/one');
    await expect(run('resource start one --wait 1min')).rejects.toThrow('has no data, although it had some');
  });
});
