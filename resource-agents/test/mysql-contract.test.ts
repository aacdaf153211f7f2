// @module-tag soak

import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CopyReport, rehearse } from '@holdfast/replication';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';
import { MysqlNode, prepareMysqlNodes, SERVERS } from './mysql-node.ts';

const PATIENCE = { timeout: 60_000, interval: 300 };
const HEALTHY = { role: 'replica', sync: 'waits' };
const THOUSAND =
  '(with recursive n (i) as (select 1 union all select i + 1 from n where i < 999) select i from n)';

for (const agent of ['mariadb', 'mysql'] as const) {
  const needs = { root: isRoot, [agent]: existsSync(SERVERS[agent].server) };
  describe.skipIf(isMissing(needs, `the contract of ${agent}`))(
    `the ${agent} agent`,
    { timeout: 300_000 },
    () => {
      const namespace = `holdfast-${agent}-${process.pid}`;
      let agents: BuiltAgents;
      let primary: MysqlNode;
      let replica: MysqlNode;
      let value = 0;

      const monitorBoth = async () => [await replica.monitor(), await primary.monitor()];
      const clusterFile = (name: string) => `${agents.directory}/cluster/${name}`;
      const isSetAside = ({ home }: MysqlNode) => readdirSync(home).some((name) => name.includes('.aside-'));
      const reports = () => [primary.report, replica.report] as CopyReport[];
      const write = () => primary.query(`insert into app.notes values (${++value})`);
      const eventually = (read: () => unknown) => expect.poll(() => monitorBoth().then(read), PATIENCE);
      const awaitHealthy = async () => {
        const summary = () => {
          const { role, sync, trouble, incomplete } = replica.report ?? {};
          const isCounted = /wait=1/.test(readFileSync(clusterFile('record'), 'utf8'));
          return { role, sync, trouble, incomplete, isCounted, obstacles: rehearse(reports()).obstacles };
        };
        await eventually(summary).toEqual({ ...HEALTHY, isCounted: true, obstacles: [] });
      };
      /** Leaves an empty mount point in place of a directory. Returns a function that undoes this. */
      const unmount = (path: string) => {
        renameSync(path, `${path}.away`);
        sh(`install -d -o mysql ${path}`);
        return () => {
          expect(readdirSync(path)).toEqual([]);
          sh(`rmdir ${path} && mv ${path}.away ${path}`);
        };
      };
      /** InnoDB would abort if it had to write to the file after that has disappeared. */
      const createOutsideTable = (node: MysqlNode) =>
        node.queryUnlogged(
          `create table app.old (a int) data directory = '${node.home}-tables'; flush table app.old for export`,
        );
      const reinit = async () => {
        const term = /term=(\d+)/.exec(readFileSync(clusterFile('record'), 'utf8'))?.[1];
        sh(
          `mkdir -p ${clusterFile('reinit-of-db')} && printf ${term} > ${clusterFile('reinit-of-db')}/${replica.name}`,
        );
        expect([await replica.run('stop'), await replica.run('start')]).toEqual(['0', '0']);
      };

      beforeAll(async () => {
        agents = new BuiltAgents();
        await agents.start();
        [primary, replica] = [1, 2].map(
          (each) => new MysqlNode(agents.directory, namespace, agent, each),
        ) as [MysqlNode, MysqlNode];
        prepareMysqlNodes(agents.directory, namespace, [primary, replica]);
        for (const node of [primary, replica]) {
          sh(`install -d -o mysql ${node.home}-tables`);
          expect(await node.run('start')).toBe('0');
        }
        await vi.waitUntil(
          () => monitorBoth().then(() => primary.attribute('master-db') === '100'),
          PATIENCE,
        );
        expect(await primary.run('promote')).toBe('0');
        primary.query('create database app; create table app.notes (a bigint primary key)');
      }, 300_000);
      beforeEach(awaitHealthy, 150_000);
      afterAll(async () => {
        for (const node of [primary, replica]) await node.process.stop({ signal: 'SIGKILL', graceMs: 0 });
        sh(`ip netns delete ${namespace}`);
        await agents.stop();
      });

      test('runs a full monitor after a change, and none while the database is idle', async () => {
        const monitor = await primary.resident();
        const log = `${primary.home}/general`;
        primary.query(`set global general_log_file = '${log}', global general_log = on`);
        onTestFinished(() => void primary.query('set global general_log = off'));
        const isFull = async () => {
          const before = readFileSync(log).length;
          expect(await monitor()).toBe(8);
          return readFileSync(log).subarray(before).includes('read_only');
        };
        await expect.poll(isFull, PATIENCE).toBe(false);
        write();
        expect(await isFull()).toBe(true);
        await expect.poll(isFull, PATIENCE).toBe(false);
        expect(await replica.run('stop')).toBe('0');
        expect(await isFull()).toBe(true);
        expect(await replica.run('start')).toBe('0');
      });

      test('starts no server without its binary log, its tablespace or its data directory', async () => {
        createOutsideTable(replica);
        await replica.monitor();
        for (const path of [`${replica.home}/logs`, `${replica.home}-tables`, replica.datadir]) {
          expect(await replica.run('stop')).toBe('0');
          const mount = unmount(path);
          expect([await replica.run('start'), await replica.monitor()]).toEqual(['0', '0']);
          expect(replica.process.find()).toBeUndefined();
          expect(replica.report?.trouble).toMatch(new RegExp(`not started: (?=.*mount).*${path}`));
          expect(replica.attribute('master-db')).toBe('');
          mount();
          await awaitHealthy();
        }
        const mount = unmount(`${replica.home}-tables`);
        await replica.monitor();
        expect(replica.report).toMatchObject({
          stalled: true,
          trouble: expect.stringContaining('is missing'),
        });
        mount();
        replica.queryUnlogged('drop table app.old');
        expect(isSetAside(replica)).toBe(false);
      });

      test('rebuilds no replica from a primary that lacks files', async () => {
        createOutsideTable(primary);
        await primary.monitor();
        const mount = unmount(`${primary.home}-tables`);
        expect(await primary.monitor()).toBe('8');
        await reinit();
        expect([primary.report?.incomplete, isSetAside(replica)]).toEqual([true, false]);
        mount();
        primary.queryUnlogged('drop table app.old');
      });

      test('keeps the data of another database until a reinit', async () => {
        expect(await replica.run('stop')).toBe('0');
        const { datadir, home } = replica;
        const create =
          agent === 'mysql'
            ? `${SERVERS.mysql.server} --no-defaults --initialize-insecure`
            : 'mariadb-install-db --no-defaults --skip-test-db';
        sh(`rm -r ${datadir} ${home}/logs/* && ${create} --user=mysql --datadir=${datadir} 2>&1`);
        expect(await replica.run('start')).toBe('0');
        await eventually(() => replica.report?.trouble).toContain('another database');
        expect([await replica.monitor(), isSetAside(replica)]).toEqual(['0', false]);
        await reinit();
        await awaitHealthy();
        expect(isSetAside(replica)).toBe(true);
      });

      test('takes a server that answers with an error to be alive', async () => {
        primary.queryUnlogged('create user weak@localhost');
        primary.parameters = { admin_user: 'weak' };
        replica.parameters = { admin_user: 'nobody' };
        expect([await replica.run('stop'), await replica.run('start')]).toEqual(['0', '0']);
        await eventually(() => replica.report?.trouble).toContain('denies access');
        expect(await monitorBoth()).toEqual(['0', '8']);
        expect(primary.report?.trouble).toContain('cannot read the state');
        [primary.parameters, replica.parameters] = [{}, {}];
      });

      test('logs in to a replica as replication would, despite an anonymous account', async () => {
        replica.queryUnlogged(`create user ''@'192.0.2.%'; drop user holdfast@'${primary.address}'`);
        await primary.monitor();
        expect(rehearse(reports()).toPromote(replica.name)[0]?.reason).toContain('n1 cannot connect to it');
        expect([await replica.run('stop'), await replica.run('start')]).toEqual(['0', '0']);
        await awaitHealthy();
        replica.queryUnlogged("drop user ''@'192.0.2.%'");
      });

      test('reports a server that was started by hand as failed, and stops it', async () => {
        expect(await replica.run('stop')).toBe('0');
        const exited = replica.startManually();
        await expect.poll(() => replica.query('select 1'), PATIENCE).toBe('1');
        expect(await replica.run('monitor')).toMatch(/^1: .*which the cluster did not start/);
        expect(await replica.run('stop')).toBe('0');
        expect(await exited).toBe(0);
        expect(await replica.run('start')).toBe('0');
      });

      test('does not blame the storage for a long rollback', async () => {
        primary.query('create table app.big (a char(32), b char(32), key (a), key (b), key (b, a))');
        const load = `insert into app.big select md5(rand()), md5(rand()) from ${THOUSAND} x, ${THOUSAND} y, ${THOUSAND} z`;
        const client = spawn(...primary.client(load), { stdio: 'ignore' });
        await sleep(12_000);
        primary.query(
          `kill query ${primary.query('select max(trx_mysql_thread_id) from information_schema.innodb_trx')}`,
        );
        const found: unknown[][] = [];
        while (client.exitCode === null) {
          await primary.run('monitor', 2000);
          found.push(primary.report?.obstacles?.filter(({ prevents }) => prevents === 'commits') ?? []);
        }
        expect(found.length).toBeGreaterThan(1);
        expect(found.flat()).toEqual([]);
        primary.query('drop table app.big');
      });

      test('leaves a replica at the position where the DBA has told it to stop', async () => {
        const [file, offset] = primary.query('show binary logs').split('\n').at(-1)?.split('\t') ?? [];
        const until =
          agent === 'mysql'
            ? `source_log_file = '${file}', source_log_pos`
            : `master_log_file = '${file}', master_log_pos`;
        replica.query(
          `stop replica sql_thread; start replica sql_thread until ${until} = ${Number(offset) + 1}`,
        );
        write();
        write();
        await sleep(1000);
        await monitorBoth();
        await monitorBoth();
        expect(replica.report?.trouble).toContain('an administrator has limited');
        expect(Number(replica.query('select max(a) from app.notes'))).toBeLessThan(value);
        replica.query('stop replica; start replica');
      });

      test('waits for no replica that is never promoted, with synchronous=on', async () => {
        for (const node of [primary, replica]) node.parameters = { synchronous: 'on' };
        writeFileSync(
          clusterFile('constraints'),
          `<rsc_location id="no" rsc="db" role="Promoted" score="-INFINITY" node="${replica.name}"/>`,
        );
        await eventually(() => replica.report).toMatchObject({ neverPromoted: true, sync: 'follows' });
        await eventually(() => readFileSync(clusterFile('record'), 'utf8')).toContain('wait=0');
        write();
        rmSync(clusterFile('constraints'));
        [primary.parameters, replica.parameters] = [{}, {}];
      });

      test('applies another replication mode without a restart', async () => {
        expect(sh(`${agents.directory}/dist/ocf/holdfast/${agent} meta-data`)).toMatch(
          /"synchronous"[^>]* reloadable="1"/,
        );
        for (const node of [primary, replica]) node.parameters = { synchronous: 'off' };
        expect(await primary.run('reload-agent')).toBe('0');
        await eventually(() => replica.report?.sync).toBe('follows');
        write();
        [primary.parameters, replica.parameters] = [{}, {}];
      });

      test('names a MEMORY table', async () => {
        primary.query('create table app.sessions (a int) engine = memory');
        await primary.monitor();
        expect(JSON.stringify([primary.report?.warnings, primary.report?.obstacles])).toContain(
          'app.sessions (MEMORY)',
        );
        primary.query('drop table app.sessions');
      });

      test('fails over just after FLUSH PRIVILEGES on the replica and a new event, and creates no data without a primary', async () => {
        primary.query('create event app.tick on schedule every 1 day do do 1');
        await expect
          .poll(() => replica.query('select count(*) from information_schema.events'), PATIENCE)
          .toBe('1');
        replica.query('flush privileges');
        write();
        await primary.process.stop({ signal: 'SIGKILL', graceMs: 0 });
        expect(await primary.monitor()).toMatch(/^7/);
        sh(`rm -r ${primary.datadir} ${primary.home}/logs/*`);
        expect(await replica.run('promote')).toBe('0');
        expect(replica.query('select max(a) from app.notes')).toBe(`${value}`);
        await replica.monitor();
        expect(replica.report?.warnings?.join()).toContain('the event app.tick does not run');
        expect(await replica.run('demote')).toBe('0');
        expect(await primary.run('start')).toBe('0');
        expect(existsSync(primary.datadir)).toBe(false);
        expect(await replica.run('promote')).toBe('0');
        [primary, replica] = [replica, primary];
        await awaitHealthy();
      });
    },
  );
}
