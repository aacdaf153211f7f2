// @module-tag soak

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { MysqlNode, prepareMysqlNodes, SERVERS } from '../mysql-node.ts';

const needs = { root: isRoot, MariaDB: existsSync(SERVERS.mariadb.server) };
const EXPIRY = 'select @@binlog_expire_logs_seconds';

describe.skipIf(isMissing(needs, 'the binary logs of MariaDB'))('the binary logs of MariaDB', () => {
  const namespace = `holdfast-logs-${process.pid}`;
  let agents: BuiltAgents;
  let node: MysqlNode;

  const configure = (settings: string) =>
    writeFileSync(`${node.home}/my.cnf`, `[mysqld]\ntmpdir = ${node.home}\n${settings}\n`);
  const filesWith = (text: string) =>
    readdirSync(node.datadir).filter(
      (name) => /\.\d{6}$/.test(name) && readFileSync(`${node.datadir}/${name}`).includes(text),
    );
  /** Leaves the data of a server that has run outside the cluster, with logs that are 20 days old. */
  const runOutside = async (statements: string) => {
    configure('log_bin = binlog');
    sh(`mariadb-install-db --no-defaults --skip-test-db --user=mysql --datadir=${node.datadir} 2>&1`);
    const exited = node.startManually();
    await expect.poll(() => node.query('select 1'), { timeout: 60_000 }).toBe('1');
    node.query(`create database audited; flush local logs; ${statements}; shutdown`);
    await exited;
    sh(`touch -d '20 days ago' ${node.datadir}/binlog.0*`);
  };

  beforeAll(async () => {
    agents = new BuiltAgents();
    await agents.start();
    node = new MysqlNode(agents.directory, namespace, 'mariadb', 1);
    prepareMysqlNodes(agents.directory, namespace, [node]);
  });
  afterEach(async () => {
    await node.process.stop({ signal: 'SIGKILL', graceMs: 0 });
    sh(`rm -rf ${node.datadir} ${node.home}/sock`);
    node.parameters = {};
  });
  afterAll(async () => {
    sh(`ip netns delete ${namespace}`);
    await agents.stop();
  });

  test('of an adopted server do not expire, also if its configuration no longer names them', async () => {
    await runOutside('do 0');
    for (const settings of ['log_bin = binlog', '']) {
      configure(settings);
      expect(await node.run('start')).toBe('0');
      expect([node.query(EXPIRY), filesWith('audited')]).toEqual(['0', ['binlog.000001']]);
      expect(await node.run('stop')).toBe('0');
    }
  });

  test('of an adopted replica that did not log its updates are moved aside', async () => {
    await runOutside("set global gtid_slave_pos = '0-7-100'");
    configure('log_bin = binlog\nexpire_logs_days = 30');
    expect(await node.run('start')).toBe('0');
    expect(node.query('select @@gtid_binlog_pos')).toBe('0-7-100');
    expect(filesWith('audited')).toEqual([expect.stringMatching(/^aside-\w+\.binlog\.000001$/)]);
  });

  test('that the agent has turned on expire after seven days, unless the user sets another time', async () => {
    configure('');
    const expiryWith = async (options: string) => {
      node.parameters = { options };
      expect(await node.run('start')).toBe('0');
      const seconds = node.query(EXPIRY);
      expect(await node.run('stop')).toBe('0');
      return seconds;
    };
    expect(await expiryWith('')).toBe('604800');
    expect(await expiryWith('--expire_logs_days=30')).toBe('2592000');
    expect(await expiryWith('')).toBe('604800');
  });
});
