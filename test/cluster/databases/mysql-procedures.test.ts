// @module-tag soak

import { dirname } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { hasMysql, MYSQL_DIRECTORY } from '../../../resource-agents/test/installed-mysql.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMysql } from './fixtures/holdfast-mysql.ts';

const OLDER = process.env.HOLDFAST_OLDER_MYSQL;
const reason = namespacesSkipReason() ?? (hasMysql ? undefined : 'MySQL is not installed');
if (reason) console.warn(`procedures for MySQL: skipped, ${reason}`);
else if (!OLDER)
  console.warn('upgrade of MySQL: skipped, HOLDFAST_OLDER_MYSQL does not name an older release series');

describe.skipIf(reason)('the procedures of docs/mysql.md', () => {
  const databases = new DatabaseCluster({
    ...holdfastMysql,
    configuration: `${holdfastMysql.configuration
      .replace(MYSQL_DIRECTORY, '/srv/installed/bin')
      .replace('params', 'params synchronous=on')
      .replace('notify=true', 'notify=true clone-max=2')}location two dbs -inf: m3`,
    prepare: async (cluster) => {
      await holdfastMysql.prepare(cluster);
      for (const each of cluster.machines)
        await each.exec('ln', '-s', dirname(OLDER ?? MYSQL_DIRECTORY), '/srv/installed');
    },
    hasPromotableReplica: async (cluster, promoted) => {
      await holdfastMysql.hasPromotableReplica(cluster, promoted);
      return shows(/safe to lose: any one of m\d, m\d/);
    },
  });
  const { cluster } = databases;
  const holdfast = (command: string) => cluster.machine('m3').holdfast(command, 180_000);
  const sql = async (node: string, statement: string) =>
    (await cluster.machine(node).exec(...holdfastMysql.client(), '-e', statement)).trim();
  const shows = (pattern: RegExp) =>
    until(`${pattern} in db status`, 180_000, async () => {
      await pause(2000);
      const output = await holdfast('db status');
      expect(output, output).toMatch(pattern);
      return true;
    });

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(25));
  });

  test.skipIf(!OLDER)('upgrade to the next release series without losing a commit', async () => {
    const upgrade = async (node: string) => {
      await holdfast(`node standby ${node} --wait 2min`);
      await cluster.machine(node).exec('ln', '-sfn', dirname(MYSQL_DIRECTORY), '/srv/installed');
      await holdfast(`node online ${node}`);
      await shows(new RegExp(`commits wait for ${node}[^]*${node} +replica .*synchronous`));
    };
    const before = await sql(await databases.ready(), 'select version()');
    const upgradeAll = async (primary: string) => {
      await upgrade(primary === 'm1' ? 'm2' : 'm1');
      await shows(/could not be rebuilt, because it has version/);
      await upgrade(primary);
    };
    expect((await databases.underWriteLoad(upgradeAll, 20_000, 1000)).lost).toEqual([]);
    for (const node of ['m1', 'm2']) expect(await sql(node, 'select version()')).not.toBe(before);
  });

  test('restore a backup', async () => {
    const node = await databases.ready();
    await sql(node, 'create table app.kept (a int); insert into app.kept values (1)');
    await cluster.machine(node).script('install -d -o mysql /srv/backups');
    await sql(node, "clone local data directory '/srv/backups/night'");
    await sql(node, 'drop table app.kept');
    await holdfast('resource stop db --wait 2min');
    for (const each of ['m1', 'm2']) await cluster.machine(each).script('mv /srv/mysql /srv/mysql.damaged');
    await cluster.machine(node).script('cp -a /srv/backups/night /srv/mysql');
    await holdfast('configure delete replication-of-db');
    await holdfast('resource start db --wait 0');
    expect(await databases.ready()).toBe(node);
    for (const each of ['m1', 'm2']) expect(await sql(each, 'select a from app.kept')).toBe('1');
  });
});
