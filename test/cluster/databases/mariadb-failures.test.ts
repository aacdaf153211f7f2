// @module-tag soak

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';

const reason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/mariadbd') ? undefined : 'MariaDB is not installed');
if (reason) console.warn(`failures of MariaDB: skipped, ${reason}`);

/** Creates a database that predates the cluster and has no binary log. */
const OLD_DATABASE = `
install -d -o mysql /run/mysqld /srv/mysql &&
mariadb-install-db --no-defaults --tmpdir=/run/mysqld --user=mysql --datadir=/srv/mysql > /srv/install.log 2>&1 &&
{ mariadbd --no-defaults --tmpdir=/run/mysqld --user=mysql --datadir=/srv/mysql --socket=/run/mysqld/old.sock \
  --skip-networking >> /srv/install.log 2>&1 & } &&
for second in $(seq 60); do mariadb -S /run/mysqld/old.sock -e 'select 1' > /dev/null 2>&1 && break; sleep 1; done &&
mariadb -S /run/mysqld/old.sock -e 'create database old; create table old.kept select 7 as value' &&
mariadb-admin -S /run/mysqld/old.sock shutdown && wait`;

describe.skipIf(reason)('a MariaDB database with replicas', () => {
  const databases = new DatabaseCluster({
    ...holdfastMariadb,
    prepare: async (cluster) => {
      await holdfastMariadb.prepare(cluster);
      await cluster.machines[0]?.script(OLD_DATABASE);
    },
  });
  const { cluster } = databases;
  const others = (promoted: string) =>
    cluster.machines.map(({ name }) => name).filter((name) => name !== promoted);

  async function sql(name: string, statement: string): Promise<string> {
    const args = ['-sN', '-S/run/mysqld/mysqld.sock', '-e', statement];
    return (await cluster.machine(name).exec('timeout', '5', 'mariadb', ...args)).trim();
  }

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  test('adopts the existing data of one node and copies it to the others', async () => {
    expect(await databases.ready()).toBe('m1');
    for (const { name } of cluster.machines) expect(await sql(name, 'select value from old.kept')).toBe('7');
  });

  test('lets the replication user in despite an anonymous account', async () => {
    const status = () => cluster.machine('m1').holdfast('db status || true');
    expect(await sql('m1', "select count(*) from mysql.user where user = '' and host = 'm1'")).toBe('1');
    await until('a protected primary', 90_000, async () => {
      const text = await status();
      if (text.includes('denies access') || !text.includes('any one of m1, m2, m3')) throw new Error(text);
      return true;
    });
  });

  test('sets aside the data of a replica that was written to directly', async () => {
    const promoted = await databases.ready();
    const [stray = ''] = others(promoted);
    await sql(stray, 'set global read_only=off; insert into old.kept values (8)');
    const { disk } = cluster.machine(stray);
    await until('the data aside', 60_000, () =>
      readdirSync(disk).some((name) => name.startsWith('mysql.aside-')),
    );
    expect(await databases.ready()).toBe(promoted);
    expect(await sql(stray, 'select value from old.kept')).toBe('7');
  });

  test('blocks writes without replicas if synchronous=strict, and accepts them otherwise', async () => {
    const mayWrite = async (synchronous: 'strict' | 'on') => {
      const anybody = await databases.ready();
      await cluster.machine(anybody).holdfast(`resource param db set synchronous ${synchronous}`);
      await pause(3000);
      const promoted = await databases.ready();
      for (const name of others(promoted))
        await cluster.machine(promoted).holdfast(`node standby ${name} --accept waiting-writes`);
      await pause(5000);
      const wrote = await sql(promoted, 'insert into old.kept values (9)').then(
        () => true,
        () => false,
      );
      for (const name of others(promoted)) await cluster.machine(promoted).holdfast(`node online ${name}`);
      return wrote;
    };
    expect(await mayWrite('strict')).toBe(false);
    expect(await mayWrite('on')).toBe(true);
  });

  test('promotes no replica while only an unavailable node has the last commits', async () => {
    await cluster.machine(await databases.ready()).holdfast('resource param db set synchronous on');
    const promoted = await databases.ready();
    const [first = '', second = ''] = others(promoted);
    for (const name of [first, second]) await cluster.machine(promoted).holdfast(`node standby ${name}`);
    await until('a promoted instance alone', 60_000, async () =>
      (await cluster.machine(promoted).holdfast('db status')).includes('commits do not wait for any replica'),
    );
    await sql(promoted, 'create table old.alone (value integer)');
    await cluster.machine(promoted).holdfast(`node standby ${promoted}`);
    await cluster.machine(promoted).holdfast(`node online ${first}`);
    await pause(15_000);
    expect(await databases.promoted()).toBeUndefined();
    for (const name of [promoted, second]) await cluster.machine(promoted).holdfast(`node online ${name}`);
    await databases.ready();
    expect(await sql(first, 'select count(*) from old.alone')).toBe('0');
  });

  test('rebuilds a replica with an errant transaction if synchronous=off, and keeps its data', async () => {
    const admin = cluster.machine(await databases.ready());
    await admin.holdfast('resource param db set synchronous off');
    const followers = async () => {
      const status = await admin.holdfast('db status');
      return [...status.matchAll(/(m\d) +replica .*replicating from m\d$/gm)].map(([, name]) => name ?? '');
    };
    const [stray = ''] = await until('two asynchronous replicas', 60_000, async () => {
      const names = await followers();
      return names.length === 2 && names;
    });
    const { disk } = cluster.machine(stray);
    const asides = () => readdirSync(disk).filter((name) => name.startsWith('mysql.aside-'));
    const before = asides();
    await sql(stray, 'create table old.errant select 1 as value');
    await sql((await databases.promoted()) ?? '', 'create table old.later select 2 as value');
    const aside = await until('the data aside', 30_000, () =>
      asides().find((name) => !before.includes(name)),
    );
    expect(existsSync(join(disk, aside, 'old/errant.ibd'))).toBe(true);
    await until(
      'the rebuilt replica',
      60_000,
      async () => (await sql(stray, 'select * from old.later')) === '2',
    );
    expect(await sql(stray, "show tables from old like 'errant'")).toBe('');
  });
});
