// @module-tag soak

import { existsSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';
import { MysqlNode, prepareMysqlNodes, SERVERS } from './mysql-node.ts';

const PATIENCE = { timeout: 150_000, interval: 300 };
const needs = { root: isRoot, mysql: existsSync(SERVERS.mysql.server) };

describe.skipIf(isMissing(needs, 'a failover among three MySQL servers'))('two MySQL replicas', () => {
  const namespace = `holdfast-three-${process.pid}`;
  let agents: BuiltAgents;
  let nodes: [MysqlNode, MysqlNode, MysqlNode];

  const monitor = (...some: MysqlNode[]) => Promise.all(some.map((each) => each.run('monitor', 2000)));
  const record = () => readFileSync(`${agents.directory}/cluster/record`, 'utf8');

  beforeEach(async () => {
    agents = new BuiltAgents();
    await agents.start();
    nodes = [1, 2, 3].map(
      (each) => new MysqlNode(agents.directory, namespace, 'mysql', each),
    ) as typeof nodes;
    prepareMysqlNodes(agents.directory, namespace, nodes);
    for (const node of nodes) node.parameters = { CRM_meta_clone_max: '3' };
    expect(await Promise.all(nodes.map((each) => each.run('start')))).toEqual(['0', '0', '0']);
    await expect
      .poll(() => monitor(...nodes).then(() => nodes[0].attribute('master-db')), PATIENCE)
      .toBe('100');
    expect(await nodes[0].run('promote')).toBe('0');
    nodes[0].query('create database app; create table app.notes (a int primary key)');
    const scores = () => nodes.map((each) => each.attribute('master-db'));
    await expect.poll(() => monitor(...nodes).then(scores), PATIENCE).toEqual(['1000', '100', '100']);
    await expect.poll(() => monitor(...nodes).then(record), PATIENCE).toContain('wait=1 among=n2,n3');
  }, 400_000);

  afterEach(async () => {
    for (const node of nodes) await node.process.stop({ signal: 'SIGKILL', graceMs: 0 });
    sh(`ip netns delete ${namespace}`);
    await agents.stop();
  });

  /** Leaves n2 with a statement of its own, and n3 with a commit that n2 lacks. */
  const diverge = async (statement: string) => {
    const [primary, behind] = nodes;
    behind.query(`stop replica io_thread; ${statement}`);
    primary.query('insert into app.notes values (1)');
    await primary.process.stop({ signal: 'SIGKILL', graceMs: 0 });
    expect(await primary.monitor()).toMatch(/^7/);
  };

  test.each([
    ['the replica that ran it', 1, 2],
    ['the other replica', 2, 1],
  ] as const)(
    'fail over just after FLUSH PRIVILEGES, to %s',
    async (_, chosen, other) => {
      await diverge('flush privileges');
      await monitor(nodes[1], nodes[2]);
      expect(nodes[chosen].attribute('master-db')).toBe('100');
      expect(await nodes[chosen].run('promote')).toBe('0');
      expect(nodes[chosen].query('select a from app.notes')).toBe('1');
      const follower = () => monitor(nodes[1], nodes[2]).then(() => nodes[other].report);
      await expect.poll(follower, PATIENCE).toMatchObject({ upstream: nodes[chosen].name, sync: 'waits' });
      await expect.poll(() => nodes[other].query('select a from app.notes'), PATIENCE).toBe('1');
    },
    300_000,
  );

  test('do not fail over after a write on one', async () => {
    await diverge('flush privileges; set global super_read_only = off; insert into app.notes values (2)');
    for (const node of nodes.slice(1)) expect(await node.run('promote')).toContain('have diverged');
  }, 300_000);
});
