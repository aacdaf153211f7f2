// @module-tag soak

import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { REPLACED_PROGRAM, replicationRecordFromText, safeToLose, unfitReasons } from '@holdfast/replication';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';
import { MysqlNode, prepareMysqlNodes, SERVERS } from './mysql-node.ts';

const PATIENCE = { timeout: 150_000, interval: 300 };
/** An authentication plugin that is not built in, and the clause of an account that uses it. */
const PLUGINS = {
  mariadb: { name: 'ed25519', file: 'auth_ed25519', clause: "via ed25519 using password('tea')" },
  mysql: { name: 'mysql_no_login', file: 'mysql_no_login.so', clause: 'with mysql_no_login' },
};

for (const agent of ['mariadb', 'mysql'] as const)
  describe.skipIf(
    isMissing({ root: isRoot, [agent]: existsSync(SERVERS[agent].server) }, `${agent} in German`),
  )(`${agent} in German`, { timeout: 300_000 }, () => {
    const namespace = `holdfast-fit-${agent}-${process.pid}`;
    const agents = new BuiltAgents();
    const nodes = [1, 2].map((each) => new MysqlNode(agents.directory, namespace, agent, each));
    const [primary, replica] = nodes as [MysqlNode, MysqlNode];
    const { name, file, clause } = PLUGINS[agent];
    const program = `${agents.directory}/programs/${agent === 'mysql' ? 'mysqld' : 'mariadbd'}`;
    const after = <T>(read: () => T) =>
      expect.poll(() => Promise.all(nodes.map((each) => each.monitor())).then(read), PATIENCE);
    const record = () =>
      replicationRecordFromText(readFileSync(`${agents.directory}/cluster/record`, 'utf8'));
    const state = () => ({
      unfit: nodes.flatMap((each) => unfitReasons(each.report ?? {})),
      score: replica.attribute('master-db'),
      isSafe: safeToLose(
        record(),
        nodes.flatMap((each) => each.report ?? []),
        Date.now(),
      ).includes('n1'),
    });
    const FIT = { unfit: [], score: '100', isSafe: true };

    beforeAll(async () => {
      await agents.start();
      prepareMysqlNodes(agents.directory, namespace, nodes);
      // The replica gets a copy of the server's program, which can be replaced.
      const { server, bindir = '/usr/bin' } = SERVERS[agent];
      sh(`cd ${agents.directory} && mkdir programs && ln -s ${bindir}/m* programs && ln -s ${bindir}/../lib lib
          cp --remove-destination ${server} ${program}`);
      replica.parameters = { bindir: `${agents.directory}/programs` };
      for (const { home } of nodes)
        appendFileSync(`${home}/my.cnf`, `lc_messages = de_DE\nbasedir = ${bindir}/..\n`);
      expect(await Promise.all(nodes.map((each) => each.run('start')))).toEqual(['0', '0']);
    }, 400_000);
    afterAll(async () => {
      for (const node of nodes) await node.process.stop({ signal: 'SIGKILL', graceMs: 0 });
      sh(`ip netns delete ${namespace}`);
      await agents.stop();
    });

    test('equal hosts lack nothing', async () => {
      await after(() => primary.attribute('master-db')).toBe('100');
      expect(await primary.run('promote')).toBe('0');
      expect(() => primary.query('use absent')).toThrow('Unbekannte Datenbank');
      await after(state).toEqual(FIT);
      await after(() => nodes.map(({ report }) => [report?.lacks, report?.pendingRestart])).toEqual([
        [[], undefined],
        [[], undefined],
      ]);
    });

    test('a replica without the plugin of an account comes last, and ends the promise', async () => {
      const install = `install plugin ${name} soname '${file}'`;
      for (const node of nodes) node.queryUnlogged(install);
      primary.query(`create user shop identified ${clause}`);
      await expect
        .poll(() => replica.query("select plugin from mysql.user where user = 'shop'"), PATIENCE)
        .toBe(name);
      replica.queryUnlogged(`uninstall plugin ${name}`);
      await after(state).toEqual({ unfit: [expect.stringContaining(name)], score: '5', isSafe: false });
      replica.queryUnlogged(install);
      await after(state).toEqual(FIT);
    });

    test('a replaced program is a pending restart', async () => {
      sh(`cp ${program} ${program}.dpkg-new && mv ${program}.dpkg-new ${program}`);
      await after(() => nodes.map(({ report }) => report?.pendingRestart)).toEqual([
        undefined,
        [REPLACED_PROGRAM],
      ]);
      expect([await replica.run('stop'), await replica.run('start')]).toEqual(['0', '0']);
      await after(() => [replica.report?.pendingRestart, state()]).toEqual([undefined, FIT]);
    });

    test('a primary that opens no session is replaced, although it is ahead by an unacknowledged commit', async () => {
      await after(state).toEqual(FIT);
      primary.query('create database app; create table app.notes (a int); insert into app.notes values (1)');
      replica.query('stop replica io_thread');
      const client = spawn(...primary.client('insert into app.notes values (2)'), { stdio: 'ignore' });
      onTestFinished(() => void client.kill());
      const waiting =
        "select count(*) from information_schema.processlist where state like '%semi-sync ACK%'";
      await expect.poll(() => primary.query(waiting), PATIENCE).toBe('1');
      // Without a free file descriptor, the server accepts no connection.
      const asOwner = 'setpriv --reuid=mysql --regid=mysql --clear-groups';
      sh(`${asOwner} prlimit --nofile=3: --pid ${primary.process.find()?.pid}`);
      expect(await primary.monitor()).toMatch(/^1: /);
      await primary.run('demote');
      expect(await primary.run('stop')).toBe('0');
      await replica.monitor();
      expect(await replica.run('promote')).toBe('0');
      expect(replica.query('select a from app.notes')).toBe('1');
    });
  });
