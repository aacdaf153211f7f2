// @module-tag soak

import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';

const reason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/mariadbd') ? undefined : 'MariaDB is not installed');
if (reason) console.warn(`adoption of MariaDB: skipped, ${reason}`);

const SOCKET = '-S/run/mysqld/mysqld.sock';
/** Creates and starts a server outside the cluster, with the server ID `$0`. */
const PLAIN_SERVER = `
install -d -o mysql /run/mysqld /srv/mysql &&
mariadb-install-db --no-defaults --tmpdir=/run/mysqld --user=mysql --datadir=/srv/mysql --skip-test-db \
  > /srv/plain.log 2>&1 &&
{ setsid mariadbd --defaults-file=/srv/my.cnf --user=mysql --datadir=/srv/mysql --socket=/run/mysqld/mysqld.sock \
  --server-id=$0 >> /srv/plain.log 2>&1 & } &&
for second in $(seq 300); do mariadb ${SOCKET} -e 'select 1' > /dev/null 2>&1 && break; sleep 0.2; done`;
const SHUT_DOWN = `mariadb-admin ${SOCKET} shutdown && while pidof -q mariadbd; do sleep 0.2; done`;
const BACK_UP = `mariadb-backup --no-defaults --backup ${SOCKET} -uroot --target-dir=/srv/backup 2> /srv/backup.log &&
  mariadb-backup --prepare --target-dir=/srv/backup 2>> /srv/backup.log`;
const OLD_DATA = `create user old identified by 'old'; grant replication slave on *.* to old;
  create database old; create table old.kept (value int); insert into old.kept values (7)`;
const FOLLOW = `change master to master_host='10.77.0.1', master_user='old', master_password='old',
  master_use_gtid=slave_pos; start slave; do master_gtid_wait('1-1-5', 30)`;

const sql = async (machine: Machine, statement: string) =>
  (await machine.exec('timeout', '40', 'mariadb', '-sN', SOCKET, '-e', statement)).trim();
const isSetAside = ({ disk }: Machine) => readdirSync(disk).some((name) => name.includes('.aside-'));

describe.skipIf(reason)('an existing MariaDB primary with a replica, in GTID domain 1', () => {
  const databases = new DatabaseCluster({
    ...holdfastMariadb,
    prepare: async (cluster) => {
      await holdfastMariadb.prepare(cluster);
      const [m1, m2, m3] = cluster.machines as [Machine, Machine, Machine];
      for (const { disk } of cluster.machines)
        appendFileSync(join(disk, 'my.cnf'), 'log_bin = binlog\ngtid_domain_id = 1\n');
      await Promise.all(cluster.machines.map((each) => each.script(PLAIN_SERVER, each === m2 ? '2' : '1')));
      await sql(m1, OLD_DATA);
      await sql(m2, FOLLOW);
      // This new installation has the primary's server ID, and a higher sequence number.
      await sql(m3, 'drop database if exists test;'.repeat(9));
      await Promise.all(cluster.machines.map((each) => each.script(SHUT_DOWN)));
    },
  });
  const { cluster } = databases;
  const holdfast = (command: string) => cluster.machine('m1').holdfast(command, 180_000);
  const prints = (command: string, text: string | RegExp) =>
    until(`"${text}" in ${command}`, 90_000, async () => {
      const output = await holdfast(`${command} 2>&1 || true`);
      expect(output.replace(/\s+/g, ' '), output).toMatch(text);
      return true;
    });
  const awaitHealthy = async () => {
    const primary = cluster.machine(await databases.ready());
    await prints('db status', /safe to lose: any one of m\d, m\d, m\d/);
    const [replica, other] = cluster.machines.filter((each) => each !== primary) as [Machine, Machine];
    return { primary, replica, other };
  };
  const stopped = (...machines: readonly Machine[]) =>
    until('the servers to stop', 90_000, () =>
      Promise.all(machines.map((each) => each.script('! pidof -q mariadbd'))),
    );
  const whileStopped = async (work: () => unknown) => {
    await holdfast('resource stop db');
    await stopped(...cluster.machines);
    await work();
    await holdfast('resource start db --wait 0');
  };
  /** Adds a setting, and returns a function that removes it. */
  const configure = ({ disk }: Machine, line: string) => {
    const before = readFileSync(join(disk, 'my.cnf'));
    appendFileSync(join(disk, 'my.cnf'), `${line}\n`);
    return () => writeFileSync(join(disk, 'my.cnf'), before);
  };

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach(async (context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40), await holdfast('db status'));
  });

  test('is adopted, but not beside a new installation', async () => {
    await prints('db status', 'the data on m1, m3 does not belong to one and the same database');
    await holdfast('node standby m3');
    await stopped(cluster.machine('m3'));
    await prints(
      'db check',
      /m3 present \S+ unrelated to m1.* no instance would be promoted: the data on m1, m3/,
    );
    await prints('db status', /waiting for m3 .*lower clone-max/);
    await cluster.machine('m3').script('mv /srv/mysql /srv/mysql.new');
    await holdfast('node online m3');
    expect((await awaitHealthy()).primary.name).toBe('m1');
    for (const each of cluster.machines) expect(await sql(each, 'select value from old.kept')).toBe('7');
    expect(cluster.machines.filter(isSetAside)).toEqual([]);
  });

  describe('once adopted', () => {
    test.each(['m2', 'm3', 'm1'])(
      'switches over to %s, which its replicas follow at once',
      async (target) => {
        await awaitHealthy();
        const unconfirmed = () =>
          sql(cluster.machine(target), "show status like 'rpl_semi_sync_master_no_tx'");
        const before = await unconfirmed();
        const { lost, awayMs } = await databases.underWriteLoad(() =>
          holdfast(`db switchover --to ${target}`),
        );
        console.log(`no writes for ${awayMs} ms`);
        expect(lost).toEqual([]);
        expect(await unconfirmed()).toBe(before);
        expect(cluster.machines.filter(isSetAside)).toEqual([]);
      },
    );

    test('refuses an old copy on the last primary, also under another resource name', async () => {
      const { primary, replica, other } = await awaitHealthy();
      await whileStopped(() => primary.script('cp -a /srv/mysql /srv/mysql.old'));
      await awaitHealthy();
      await holdfast(`db switchover --to ${primary.name} || true`);
      await awaitHealthy();
      const gtid = await sql(primary, 'insert into old.kept values (8); select @@last_gtid');
      // The record follows the primary with a delay. Until then, only a replica can reveal that the copy is old.
      await until('the commit to be in the replication record', 90_000, async () => {
        const options = await holdfast('tool cibadmin --query --scope crm_config');
        return Number(/ since=[^/]*\/(\d+)/.exec(options)?.[1]) >= Number(gtid.split('-')[2]);
      });
      await holdfast(`node standby ${replica.name} ${other.name} --accept waiting-writes`);
      await whileStopped(() => primary.script('mv /srv/mysql /srv/mysql.real; mv /srv/mysql.old /srv/mysql'));
      await prints(
        'db status',
        `the data on ${primary.name} is behind the position in the replication record`,
      );
      await holdfast('resource stop db');
      await stopped(primary);
      await holdfast('configure delete address-with-primary primary-first dbs db');
      await cluster.configure(holdfastMariadb.configuration.replace(/\bdb\b/g, 'renamed'));
      await prints('db status', new RegExp(`renamed.*the data on ${primary.name} is behind the position`));
      await holdfast('resource stop renamed');
      await stopped(primary);
      await holdfast('configure delete address-with-primary primary-first dbs renamed');
      await primary.script('rm -r /srv/mysql; mv /srv/mysql.real /srv/mysql');
      await cluster.configure(holdfastMariadb.configuration);
      await until(
        'the real data to be promoted',
        90_000,
        async () => (await databases.promoted()) === primary.name,
      );
      await holdfast(`node online ${replica.name} ${other.name}`);
      await awaitHealthy();
      expect(await sql(replica, 'select max(value) from old.kept')).toBe('8');
      expect(cluster.machines.filter(isSetAside)).toEqual([]);
    });

    test('keeps a replica that has commits which a lossless promotion lacks, until it is reinitialized', async () => {
      const { primary, replica, other } = await awaitHealthy();
      // Give the replica a transaction of the present primary that no other server has.
      const serverId = await sql(primary, 'select @@server_id');
      await sql(replica, `set server_id = ${serverId}; insert into old.kept values (99)`);
      await holdfast(`node standby ${replica.name}`);
      await stopped(replica);
      await holdfast(`db switchover --to ${other.name}`);
      await holdfast(`node online ${replica.name}`);
      await prints('db status', 'it has 1 transactions that the primary lacks');
      expect(await sql(replica, 'select max(value) from old.kept')).toBe('99');
      await holdfast(`db reinit ${replica.name}`);
      await awaitHealthy();
      await prints('history', 'the old data was moved to');
      await replica.script('rm -r /srv/mysql.aside-*');
    });

    test('is not safe to lose while commits can stop waiting, and does not count a filtered replica', async () => {
      const { primary, replica, other } = await awaitHealthy();
      await sql(primary, 'set global rpl_semi_sync_master_timeout = 1000');
      await prints(
        'db status',
        /because of rpl_semi_sync_master_timeout.*safe to lose: any one of m\d, m\d(?!,)/,
      );
      await sql(primary, 'set global rpl_semi_sync_master_timeout = 2147483647');
      await awaitHealthy();
      const filter = (value: string) =>
        sql(
          replica,
          `stop slave sql_thread; set global replicate_ignore_db = '${value}'; start slave sql_thread`,
        );
      await filter('old');
      await prints(
        'db status',
        new RegExp(`commits wait for ${other.name} .*because of replicate_ignore_db`),
      );
      await filter('');
      await expect(holdfast(`db switchover --to ${replica.name} --wait 5`)).rejects.toThrow();
      await holdfast(`db reinit ${replica.name}`);
      await awaitHealthy();
    });

    test('promotes no replica of a primary with a binary log filter, even once that is removed', async () => {
      const { primary, replica, other } = await awaitHealthy();
      await sql(primary, 'insert into old.kept values (9)');
      await holdfast(`node standby ${replica.name} ${other.name} --accept waiting-writes`);
      const restore = configure(primary, 'binlog_ignore_db = old');
      await whileStopped(() => undefined);
      await prints('db status', 'commits can be lost because of binlog_ignore_db');
      await holdfast(`node online ${replica.name} ${other.name}`);
      await prints(
        'db status',
        /(because of a binary log filter.*){2}safe to lose: any one of m\d, m\d(?!,)/,
      );
      await sql(primary, 'use old; insert into kept values (10)');
      await expect(holdfast('db switchover --wait 5')).rejects.toThrow();
      await holdfast(`node standby ${primary.name} --accept waiting-writes --wait 0`);
      await stopped(primary);
      restore();
      await holdfast(`node online ${primary.name}`);
      expect(await until('a primary', 90_000, () => databases.promoted())).toBe(primary.name);
    });

    test('accepts writes although every replica is filtered', async () => {
      await prints('db status', /commits wait for 1 of .*(because of a binary log filter.*){2}/);
      await until('a commit', 60_000, async () => {
        await sql(
          cluster.machine((await databases.promoted()) ?? ''),
          'replace into app.written values (-1)',
        );
        return true;
      });
      await prints('db status', /safe to lose: any one of m\d, m\d(?!,)/);
      await holdfast('resource param db set synchronous on');
      await prints('db status', /commits do not wait for any replica.* primary /);
      await holdfast('resource param db set synchronous strict');
      await until('a primary', 90_000, () => databases.promoted());
    });

    test.skipIf(!existsSync('/usr/bin/mariadb-backup'))(
      'is restored from a backup as the manual says',
      async () => {
        const primary = cluster.machine((await databases.promoted()) ?? '');
        await primary.script(BACK_UP);
        await sql(primary, 'drop database old');
        await holdfast('resource stop db');
        await stopped(...cluster.machines);
        for (const each of cluster.machines) await each.script('mv /srv/mysql /srv/mysql.damaged');
        const manual = readFileSync(new URL('../../../docs/mariadb.md', import.meta.url), 'utf8');
        const commands = /^ {4}mariadb-backup --copy-back.*?\n\n/ms.exec(manual)?.[0].trim() ?? 'false';
        for (const line of commands.replaceAll('/var/lib/mysql', '/srv/mysql').split(/\n */))
          await (line.startsWith('holdfast ') ? holdfast(line.slice(9)) : primary.script(line));
        const { replica } = await awaitHealthy();
        await holdfast(`db switchover --to ${replica.name}`);
        expect(await sql(replica, 'select min(value) from old.kept')).toBe('7');
      },
    );
  });
});
