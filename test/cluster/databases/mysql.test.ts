// @module-tag soak

import { appendFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { hasMysql, MYSQL_CLIENT, MYSQL_SERVER } from '../../../resource-agents/test/installed-mysql.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMysql } from './fixtures/holdfast-mysql.ts';

const reason = namespacesSkipReason() ?? (hasMysql ? undefined : 'MySQL is not installed');
if (reason) console.warn(`MySQL: skipped, ${reason}`);

const CLIENT = `${MYSQL_CLIENT} --no-defaults -S/run/mysqld/mysqld.sock`;
const SERVER = `${MYSQL_SERVER} --defaults-file=/srv/my.cnf --user=mysql --datadir=/srv/mysql`;
/** Creates and starts a server outside the cluster. By default, it has no GTIDs. */
const PLAIN_SERVER = `
install -d -o mysql /run/mysqld /srv/mysql && ${SERVER} --initialize-insecure > /srv/plain.log 2>&1 &&
{ setsid ${SERVER} --socket=/run/mysqld/mysqld.sock >> /srv/plain.log 2>&1 & } &&
for second in $(seq 300); do ${CLIENT} -e 'select 1' > /dev/null 2>&1 && break; sleep 0.2; done`;
const SHUT_DOWN = `${CLIENT} -e shutdown && while pidof -q mysqld; do sleep 0.2; done`;
const OLD_DATA = `create database old; create table old.kept (value int primary key); insert into old.kept values (7);
  create table old.legacy (value int) engine=MyISAM; insert into old.legacy values (1);
  create table old.ticks (number serial);
  create event old.tick on schedule every 1 second do insert into old.ticks values ()`;
/** Makes the replicas unable to connect, so that commits wait. */
const BLOCK = (action: string) => `iptables -${action} INPUT -p tcp --dport 3306 -d 10.77.0.0/24 -j DROP &&
  iptables -${action} OUTPUT -p tcp --sport 3306 -s 10.77.0.0/24 -j DROP`;

const sql = async (machine: Machine, statement: string) =>
  (await machine.exec('timeout', '40', ...holdfastMysql.client(), '-e', statement)).trim();
const isSetAside = ({ disk }: Machine) => readdirSync(disk).some((name) => name.includes('.aside-'));

describe.skipIf(reason)('an existing MySQL server without GTIDs', () => {
  const databases = new DatabaseCluster({
    ...holdfastMysql,
    configuration: holdfastMysql.configuration.replace('notify=true', 'notify=true is-managed=false'),
    prepare: async (cluster) => {
      await holdfastMysql.prepare(cluster);
      await Promise.all(cluster.machines.slice(0, 2).map((each) => each.script(PLAIN_SERVER)));
      await sql(cluster.machine('m1'), OLD_DATA);
    },
  });
  const { cluster } = databases;
  const holdfast = (command: string) => cluster.machine('m1').holdfast(command, 180_000);
  const prints = (command: string, text: string | RegExp) =>
    until(`"${text}" in ${command}`, 150_000, async () => {
      const output = await holdfast(`${command} 2>&1 || true`);
      expect(output.replace(/\s+/g, ' '), output).toMatch(text);
      return true;
    });
  const awaitHealthy = async () => {
    await prints('db status', /safe to lose: any one of m\d, m\d, m\d/);
    const primary = cluster.machine(await databases.ready());
    const [replica, other] = cluster.machines.filter((each) => each !== primary) as [Machine, Machine];
    return { primary, replica, other };
  };
  const awaitRebuild = async (machine: Machine) => {
    await until('the old data to be set aside', 150_000, () => isSetAside(machine));
    await awaitHealthy();
    await machine.script('rm -r /srv/mysql.aside-*');
  };
  /** Starts a commit that no replica receives. Returns a promise of whether the client saw it succeed. */
  const startWaitingCommit = async (primary: Machine, value: number) => {
    await sql(primary, 'alter event old.tick disable');
    await primary.script(BLOCK('A'));
    const succeeded = sql(primary, `insert into old.kept values (${value})`).then(
      () => true,
      () => false,
    );
    const waiting = "select count(*) from information_schema.processlist where state like '%semi-sync ACK%'";
    await until('a waiting commit', 10_000, async () => (await sql(primary, waiting)) === '1');
    return { succeeded };
  };

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach(async (context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40), await holdfast('db status'));
  });

  test('is adopted, but not beside a new installation, and is cloned only with InnoDB tables', async () => {
    const [m1, m2] = cluster.machines as [Machine, Machine];
    await prints(
      'db check',
      /m1: no replica could be built, because a new replica would lack the rows of old.legacy \(MyISAM\)/,
    );
    await Promise.all([m1, m2].map((each) => each.script(SHUT_DOWN)));
    await holdfast('resource manage dbs');
    await prints('db status', 'the data on m1, m2 does not belong to one and the same database');
    await holdfast('node standby m2');
    await m2.script('while pidof -q mysqld; do sleep 0.2; done; mv /srv/mysql /srv/mysql.new');
    await holdfast('node online m2');
    await prints('db status', 'a new replica would lack the rows of old.legacy');
    // A database that has never had a replica accepts writes.
    await sql(m1, 'insert into old.kept values (6)');
    await sql(m1, 'set sql_log_bin = 0; alter table old.legacy engine=InnoDB');
    expect((await awaitHealthy()).primary.name).toBe('m1');
    for (const each of cluster.machines)
      expect(await sql(each, 'select max(kept.value), max(legacy.value) from old.kept, old.legacy')).toBe(
        '7\t1',
      );
    expect(cluster.machines.filter(isSetAside)).toEqual([]);
  });

  test.each(['m2', 'm3', 'm1'])(
    'switches over to %s, which then runs the scheduled events',
    async (target) => {
      await awaitHealthy();
      const { lost, awayMs } = await databases.underWriteLoad(() => holdfast(`db switchover --to ${target}`));
      console.log(`no writes for ${awayMs} ms`);
      expect(lost).toEqual([]);
      const ticks = () => sql(cluster.machine(target), 'select count(*) from old.ticks');
      const before = await ticks();
      await until('a scheduled event', 10_000, async () => (await ticks()) !== before);
      expect(cluster.machines.filter(isSetAside)).toEqual([]);
    },
  );

  test('refuses a switchover that would lose a setting of SET PERSIST', async () => {
    const { primary, replica } = await awaitHealthy();
    const switchover = `db switchover --to ${replica.name}`;
    await sql(primary, 'set persist long_query_time = 7');
    await prints('db status', /lacks the primary's settings .*long_query_time/);
    await expect(holdfast(switchover)).rejects.toThrow(/would lose its settings .*long_query_time/);
    await Promise.all(cluster.machines.map((each) => sql(each, 'set persist long_query_time = 7')));
    await until('the switchover', 60_000, () => holdfast(switchover));
    expect(await sql(replica, 'select @@read_only, round(@@long_query_time)')).toBe('0\t7');
    await Promise.all(cluster.machines.map((each) => sql(each, 'reset persist long_query_time')));
  });

  test('restarts a killed replica read-only despite SET PERSIST, and keeps its relay log', async () => {
    const { primary, replica } = await awaitHealthy();
    await sql(
      replica,
      'set persist_only read_only = 0, super_read_only = 0; set persist max_connections = 99',
    );
    const reader = replica.spawnInteractive(...holdfastMysql.client());
    reader.stdin?.write('lock tables old.kept read;\n');
    await pause(1000);
    await sql(primary, 'insert into old.kept values (8)');
    await pause(1000);
    const pid = await databases.serverPid(replica.name);
    await databases.killServer(replica.name);
    reader.stdin?.end();
    await until('a new server', 60_000, async () => (await databases.serverPid(replica.name)) !== pid);
    const settings = 'select @@super_read_only, @@max_connections, @@relay_log_recovery';
    expect(await until('an answer', 60_000, () => sql(replica, settings))).toBe('1\t99\t0');
    await sql(replica, 'reset persist max_connections');
    await awaitHealthy();
    expect(await sql(replica, 'select max(value) from old.kept')).toBe('8');
    expect(cluster.machines.filter(isSetAside)).toEqual([]);
  });

  test('does not count on a delayed replica, which keeps its delay in a switchover', async () => {
    const { replica, other } = await awaitHealthy();
    const delay = (seconds: number) =>
      sql(
        replica,
        `stop replica sql_thread; change replication source to source_delay=${seconds}; start replica`,
      );
    await delay(3600);
    await prints('db status', new RegExp(`commits wait for ${other.name} .*it has a replication delay`));
    await holdfast('db switchover');
    await prints(
      'db status',
      new RegExp(
        `${replica.name} replica [^;]*replicating from ${other.name};[^;]*;? it has a replication delay`,
      ),
    );
    await delay(0);
  });

  test('rebuilds a replica with an errant transaction, and keeps its data', async () => {
    const { replica } = await awaitHealthy();
    await sql(replica, 'set global super_read_only = off; insert into old.kept values (99)');
    await awaitRebuild(replica);
    expect(await sql(replica, 'select max(value) from old.kept')).toBe('8');
    await prints('history', /moved the old data to \S+; transactions missing on the primary: 1/);
  });

  test('rebuilds a primary whose crash recovery has committed a transaction that no replica has', async () => {
    const { primary } = await awaitHealthy();
    const { succeeded } = await startWaitingCommit(primary, 100);
    await databases.killServer(primary.name);
    await until(
      'another primary',
      60_000,
      async () => ![undefined, primary.name].includes(await databases.promoted()),
    );
    await primary.script(BLOCK('D'));
    expect(await succeeded).toBe(false);
    await awaitRebuild(primary);
    expect(await sql(primary, 'select max(value) from old.kept')).toBe('8');
  });

  test('demotes a primary while a commit waits, without acknowledging that commit', async () => {
    const { primary } = await awaitHealthy();
    const { succeeded } = await startWaitingCommit(primary, 101);
    await holdfast(`node standby ${primary.name} --wait 0`);
    await until(
      'another primary',
      40_000,
      async () => ![undefined, primary.name].includes(await databases.promoted()),
    );
    expect(await succeeded).toBe(false);
    await primary.script(BLOCK('D'));
    await holdfast(`node online ${primary.name}`);
    await awaitRebuild(primary);
    expect(cluster.power.executed).toEqual([]);
  });

  test('fails over promptly when the replicas have received only part of a transaction', async () => {
    const { primary, replica } = await awaitHealthy();
    await sql(primary, 'create table old.large (id serial, data longtext)');
    await primary.script('tc qdisc add dev eth0 root tbf rate 8mbit burst 32k latency 1s');
    const rows =
      'with recursive n (i) as (select 1 union all select i + 1 from n where i < 999) select * from n';
    void sql(primary, `insert into old.large (data) select repeat('x', 50000) from (${rows}) as r`).catch(
      String,
    );
    const begun = `select count(*) from performance_schema.replication_applier_status_by_coordinator
      where processing_transaction <> ''`;
    await until('a partial transaction', 30_000, async () => (await sql(replica, begun)) === '1');
    await primary.script('kill -9 $(cat /run/mysqld/mysqld.pid); tc qdisc del dev eth0 root');
    // The server would wait 60 s for the rest.
    await until(
      'another primary',
      40_000,
      async () => ![undefined, primary.name].includes(await databases.promoted()),
    );
    await awaitRebuild(primary);
  });

  test("keeps the servers running while the administrator's password is wrong or has expired", async () => {
    const { primary, replica } = await awaitHealthy();
    const pids = () => Promise.all(cluster.machines.map(({ name }) => databases.serverPid(name)));
    const before = await pids();
    await sql(
      replica,
      'set global super_read_only = off; set sql_log_bin = 0; alter user root@localhost password expire',
    );
    await prints('db status', 'denies access to admin_user');
    await sql(primary, "alter user root@localhost identified by 'new'");
    await prints('db status', /(denies access to admin_user.*){3}/);
    expect(await pids()).toEqual(before);
    await holdfast('resource param db set admin_password new');
    await prints('db status', /safe to lose: any one of m\d, m\d, m\d/);
  });
});

describe.skipIf(reason)('an existing MySQL primary with a replica', () => {
  const settings =
    'gtid_mode = ON\nenforce_gtid_consistency = ON\nlog_bin = /srv/logs/bin\nrelay_log = old-relay\n';
  const databases = new DatabaseCluster({
    ...holdfastMysql,
    configuration: `${holdfastMysql.configuration.replace('params', 'params synchronous=on').replace('notify=true', 'notify=true clone-max=2')}location two dbs -inf: m3`,
    prepare: async (cluster) => {
      await holdfastMysql.prepare(cluster);
      const [m1, m2] = cluster.machines as [Machine, Machine];
      const plugins = ['master', 'slave'].map(
        (name) => `install plugin rpl_semi_sync_${name} soname 'semisync_${name}.so'`,
      );
      const create = async (machine: Machine, index: number) => {
        appendFileSync(join(machine.disk, 'my.cnf'), `${settings}server_id = ${index + 1}\n`);
        await machine.script(`install -d -o mysql /srv/logs && ${PLAIN_SERVER}`);
        await sql(machine, plugins.join(';'));
      };
      await Promise.all([m1, m2].map(create));
      await sql(
        m1,
        "create user old identified by 'old'; grant replication slave on *.* to old; create database old",
      );
      await sql(
        m2,
        `change replication source to source_host='10.77.0.1', source_user='old', source_password='old', source_ssl=1,
        source_auto_position=1; start replica; do wait_for_executed_gtid_set('${await sql(m1, 'select @@gtid_executed')}', 30)`,
      );
      await Promise.all([m1, m2].map((each) => each.script(SHUT_DOWN)));
    },
  });
  const { cluster } = databases;
  const awaitHealthy = () =>
    until('a synchronous replica', 150_000, async () => {
      await pause(1000);
      expect(await cluster.machine('m1').holdfast('db status')).toMatch(/safe to lose: any one of m\d, m\d/);
      return databases.promoted();
    });

  beforeAll(() => databases.open());
  afterAll(() => databases.close());

  test('is adopted with its old plugins, and a replica is rebuilt despite its old binary logs', async () => {
    const replica = cluster.machine((await awaitHealthy()) === 'm1' ? 'm2' : 'm1');
    expect((await cluster.status()).failures).toEqual([]);
    expect(cluster.machines.filter(isSetAside)).toEqual([]);
    await replica.holdfast(`db reinit ${replica.name}`, 180_000);
    await awaitHealthy();
    expect(await sql(replica, "show databases like 'old'")).toBe('old');
  });

  test('goes on without a replica whose connection has been cut silently', async () => {
    const primary = cluster.machine((await awaitHealthy()) ?? '');
    await primary.script(BLOCK('A'));
    await sql(primary, 'create table old.later (value int)');
    expect(await primary.holdfast('db status')).toContain('commits do not wait for any replica');
  });
});
