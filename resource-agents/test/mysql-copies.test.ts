// @module-tag soak

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { scaled } from '../../test/harness/timing.ts';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';
import { MysqlNode, prepareMysqlNodes, SERVERS } from './mysql-node.ts';

const PATIENCE = { timeout: scaled(20_000), interval: 300 };

/** Values and objects that a copy in the form of SQL text tends to change. */
const COMMON = `
set names utf8mb4, time_zone = '+03:00', sql_mode = 'allow_invalid_dates,no_auto_value_on_zero';
create database app; use app;
create table counter (id int primary key, n int); insert into counter values (1, 0);
create table numbers (id int auto_increment primary key, f float, d double, g float(10, 4),
  e decimal(65, 30), b bit(64));
insert into numbers values (0, 1.2345678, 0.1e0 + 0.2e0, 123456.789, 1 / 3, ~0), (1, 16777216, 1e-320, 0, null, 0),
  (2, 3.4028234e38, -1.7976931348623157e308, null, 0, null), (50, 0, 0, 0, 0, 0);
delete from numbers where id = 50;
create table times (t timestamp(6) null, d date not null, m time(3), y year);
insert into times values (now(6), '2020-02-31', '-838:00:00.5', 0), (0, 0, null, 2155);
create table texts (l varchar(9) charset latin1, w varchar(9) charset utf16, j varchar(9) charset cp932,
  u text charset utf8mb4, b longblob, e enum('2', '1', ''), s set('x', 'y'), o json, p geometry);
insert into texts values (x'81e9', '😀', x'ed40', 'a\\r\\nb\\t\\0\\\\''', repeat(x'00ff', 5000000), '1', 'x,y', '{"a": 1}', point(1.1, 2)),
  ('NULL', '', '0x41', null, '', 'invalid', '', null, null);
create table \`odd \`\`name\` (id int, \`é, b\` int invisible, twice int as (id * 2) stored, more int as (id + 1) virtual);
insert into \`odd \`\`name\` (id, \`é, b\`) values (1, 7);
create table child (id int, foreign key (id) references numbers (id)); insert into child values (1);
create table audit (n int);
create trigger second after insert on child for each row insert into audit values (2);
create trigger first after insert on child for each row precedes second insert into audit values (1);
create function answer() returns int deterministic return 1;
create view ones as select id from child;
create event tick on schedule every 1 day starts '2037-01-01' do do 1;
create user reader@'%' identified by 'secret'; create role readers; grant readers to reader@'%';
grant select (f) on app.numbers to reader@'%';
create table mysql.own (n int); insert into mysql.own values (1);`;
const ONLY_MARIADB = `
create table prices (id int primary key, cents int) with system versioning;
create table periods (n int, s timestamp(6) as row start, e timestamp(6) as row end, period for system_time (s, e))
  with system versioning;
insert into prices values (1, 100); update prices set cents = 200; insert into periods (n) values (1); delete from periods;
create sequence serials cache 2;
create table orders (id int primary key default nextval(serials), u uuid, i inet6, c text compressed, a char(1) charset ascii);
insert into orders (u, i, c, a) values (uuid(), '::1', repeat('a', 1000), x'e9');`;
const CONTENT = `set names utf8mb4; use app;
select * from counter; select id, cast(f as double), d, cast(g as double), e, b + 0 from numbers;
select * from times;
select hex(l), hex(w), hex(j), hex(u), md5(b), e + 0, s, o, hex(p) from texts;
select *, \`é, b\` from \`odd \`\`name\`; select * from child; select * from audit order by n;
select *, answer() from ones; select * from mysql.own;
show create table numbers; show grants for reader@'%';
select trigger_name, action_order from information_schema.triggers where trigger_schema = 'app' order by 1;
select event_name, starts, event_definition from information_schema.events;`;
const MARIADB_CONTENT = `select *, row_start, row_end from prices for system_time all order by row_end;
select * from periods for system_time all; select * from serials; select id, u, i, c, hex(a) from orders order by id;`;
const WRITE = 'update counter set n = n + 1;';
const MARIADB_WRITE = 'update prices set cents = cents + 1; insert into orders () values ();';
const OTHER_ENGINES = ['MyISAM', 'Aria', 'CSV'];

for (const agent of ['mariadb', 'mysql'] as const) {
  const isMariadb = agent === 'mariadb';
  const needs = {
    root: isRoot,
    [agent]: existsSync(SERVERS[agent].server),
    'mariadb-backup': !isMariadb || existsSync('/usr/bin/mariadb-backup'),
  };
  describe.skipIf(isMissing(needs, `the copies of ${agent}`))(`a new ${agent} replica`, () => {
    const namespace = `holdfast-copies-${agent}-${process.pid}`;
    const content = CONTENT + (isMariadb ? MARIADB_CONTENT : '');
    let agents: BuiltAgents;
    let primary: MysqlNode;
    let replica: MysqlNode;

    const monitorBoth = async () => [await replica.monitor(), await primary.monitor()];
    const eventually = (read: () => unknown) => expect.poll(() => monitorBoth().then(read), PATIENCE);
    const log = () => readFileSync(`${replica.datadir}.log`, 'utf8');
    const configure = (parameters: Record<string, string>) => {
      for (const node of [primary, replica]) node.parameters = { synchronous: 'on', ...parameters };
    };
    const startEmpty = async () => {
      expect(await replica.run('stop')).toBe('0');
      await primary.monitor();
      await primary.monitor();
      sh(
        `rm -rf ${replica.datadir} ${replica.datadir}.log ${replica.home}/logs/* ${replica.home}/run/*.failure`,
      );
      expect(await replica.run('start')).toBe('0');
    };
    const expectSame = async (statements: string) => {
      await eventually(() => replica.report?.role).toBe('replica');
      const position = isMariadb ? 'select @@gtid_current_pos' : 'select @@gtid_executed';
      await eventually(() => replica.query(position) === primary.query(position)).toBe(true);
      expect(replica.query(statements)).toBe(primary.query(statements));
    };
    const copyDuring = async (writes: string) => {
      const [client, args] = primary.client(`use app; ${writes}`);
      const loop = 'while [ ! -e "$0" ]; do "$@" || exit; sleep 0.05; done';
      const stop = `${primary.home}/stop-${performance.now()}`;
      const exited = once(spawn('sh', ['-c', loop, stop, client, ...args], { stdio: 'inherit' }), 'exit');
      try {
        await startEmpty();
        await eventually(() => replica.report?.role).toBe('replica');
      } finally {
        writeFileSync(stop, '');
      }
      expect(await exited).toEqual([0, null]);
    };
    /** Runs statements on the primary when the replica's agent first starts a program with this argument. */
    const interpose = (program: string, argument: string, statements: string) => {
      const [client, args] = primary.client(statements);
      const path = `${agents.directory}/commands/${program}`;
      const script = `#!/bin/sh
case "$*" in *${argument}*) rm ${path}; MYSQL_PWD= ${client} ${args.map((each) => `'${each}'`).join(' ')} ;; esac
exec /usr/bin/${program} "$@"`;
      writeFileSync(path, script, { mode: 0o755 });
    };

    beforeAll(async () => {
      agents = new BuiltAgents();
      await agents.start();
      [primary, replica] = [1, 2].map((each) => new MysqlNode(agents.directory, namespace, agent, each)) as [
        MysqlNode,
        MysqlNode,
      ];
      prepareMysqlNodes(agents.directory, namespace, [primary, replica]);
      configure({});
      for (const node of [primary, replica]) expect(await node.run('start')).toBe('0');
      await vi.waitUntil(() => monitorBoth().then(() => primary.attribute('master-db') === '100'), PATIENCE);
      expect(await primary.run('promote')).toBe('0');
      primary.query(`${COMMON}${isMariadb ? ONLY_MARIADB : ''} create database more`);
    }, 300_000);
    afterEach(async ({ task }) => {
      if (task.result?.state === 'fail')
        console.error(
          replica.report,
          log()
            .match(/^holdfast: .*/gm)
            ?.slice(-3),
        );
      configure({});
      expect(await replica.run('stop')).toBe('0');
      await primary.monitor();
      await primary.monitor();
      primary.query('drop database more; create database more');
    }, 120_000);
    afterAll(async () => {
      for (const node of [primary, replica]) await node.process.stop({ signal: 'SIGKILL', graceMs: 0 });
      sh(`ip netns delete ${namespace}`);
      await agents.stop();
    });

    test(`has the same content after a ${isMariadb ? 'dump' : 'clone'} under writes`, async () => {
      await copyDuring(WRITE + (isMariadb ? MARIADB_WRITE : ''));
      await expectSame(content);
      expect(log()).toContain(isMariadb ? 'from a dump' : 'from a clone');
      expect(primary.report?.obstacles ?? []).toEqual([]);
    });

    test('is refused while a table would not be copied exactly, and built after its conversion', async () => {
      primary.query('create table more.stock (n int) engine = MyISAM; insert into more.stock values (1)');
      await startEmpty();
      await eventually(() => replica.report?.trouble ?? replica.report?.role).toMatch(
        /more\.stock|^replica$/,
      );
      expect(replica.report?.trouble).toMatch(/more\.stock \(MyISAM\).*convert to InnoDB/);
      expect(primary.report?.obstacles).toEqual([
        { prevents: 'copy', reason: expect.stringContaining('more.stock') },
      ]);
      primary.query('alter table more.stock engine = InnoDB');
      await expectSame('select * from more.stock');
    });

    if (!isMariadb) {
      test('is refused if such a table is created after the check', async () => {
        const [client, args] = primary.client('create table more.late engine = MyISAM select 1 as n');
        const script = `#!/bin/sh
input=$(cat)
case $input in *'clone instance'*) ${client} ${args.map((each) => `'${each}'`).join(' ')} ;; esac
printf '%s\\n' "$input" | exec ${client} "$@"`;
        const bindir = `${replica.home}/bin`;
        sh(`ln -s ${SERVERS.mysql.bindir}/../lib ${SERVERS.mysql.bindir}/../share ${replica.home}`);
        sh(`mkdir ${bindir} && ln -s ${SERVERS.mysql.bindir}/* ${bindir} && rm ${bindir}/mysql`);
        writeFileSync(`${bindir}/mysql`, script, { mode: 0o755 });
        replica.parameters = { ...replica.parameters, bindir };
        await startEmpty();
        await eventually(() => replica.report?.trouble ?? replica.report?.role).toMatch(
          /more\.late|^replica$/,
        );
        expect(replica.report).toMatchObject({ role: 'building' });
        primary.query('alter table more.late engine = InnoDB');
        await expectSame('select * from more.late');
      });
      return;
    }

    test('is not built from a dump during which two tables have swapped their names', async () => {
      primary.query('create table more.a select 1 as n; create table more.b select 2 as n');
      interpose('mariadb-dump', '', 'use more; rename table a to c, b to a, c to b');
      await startEmpty();
      await expectSame('select * from more.a; select * from more.b');
      expect(log()).toMatch(/rename table.*during the dump/i);
    });

    test('is built from a dump while commits wait for it', async () => {
      await startEmpty();
      await expectSame('select 1');
      configure({ synchronous: 'strict' });
      await eventually(() => replica.report?.sync).toBe('waits');
      await eventually(() => primary.query('select @@rpl_semi_sync_master_enabled')).toBe('1');
      expect(await replica.run('stop')).toBe('0');
      const audit = () => once(spawn(...primary.client('insert into app.audit values (4)')), 'exit');
      const waiting = Promise.all([audit(), audit(), audit()]);
      await startEmpty();
      await expectSame('select 1');
      expect(await waiting).toEqual(Array(3).fill([0, null]));
      await expectSame(content);
    });

    test('is not built from a dump that would omit a history by transaction or a table in sys', async () => {
      primary.query(`create table sys.own (n int); create table more.precise (s bigint unsigned as row start,
        e bigint unsigned as row end, n int, period for system_time (s, e)) with system versioning`);
      try {
        await startEmpty();
        await eventually(() => replica.report?.trouble ?? replica.report?.role).toMatch(/precise|^replica$/);
        expect(replica.report?.trouble).toMatch(/more\.precise.*sys\.own.*mariadb-backup/);
      } finally {
        primary.query('drop table sys.own');
      }
    });

    test('has the same content in every engine after mariadb-backup under writes', async () => {
      configure({ backup_port: '4444' });
      const each = (statement: (engine: string) => string) => OTHER_ENGINES.map(statement).join('');
      primary.query(
        each((name) => `create table more.${name} (n int not null) engine = ${name} select 0 as n;`),
      );
      await copyDuring(WRITE + MARIADB_WRITE + each((name) => `update more.${name} set n = n + 1;`));
      await expectSame(content + each((name) => `select * from more.${name};`));
      expect(log()).toContain('from mariadb-backup');
      expect(primary.report?.obstacles ?? []).toEqual([]);
    });

    test('is refused while there is a MEMORY table, whose rows mariadb-backup omits', async () => {
      configure({ backup_port: '4444' });
      primary.query('create table more.sessions engine = memory select 1 as n');
      await startEmpty();
      await eventually(() => replica.report?.trouble ?? replica.report?.role).toMatch(/sessions|^replica$/);
      expect(replica.report?.trouble).toContain('more.sessions (MEMORY)');
    });

    test('keeps its binary logs when it takes back a FLUSH', async () => {
      await startEmpty();
      await expectSame('select 1');
      primary.query('create table more.logged (n int)');
      await expectSame('show tables in more');
      replica.query('flush privileges');
      await expectSame('select 1');
      const logs = `${replica.home}/logs`;
      const kept = readdirSync(logs).filter((name) =>
        readFileSync(`${logs}/${name}`).includes('more.logged'),
      );
      expect(kept).toEqual([expect.stringMatching(/^aside-\w+\.bin\.\d+$/)]);
    });
  });
}
