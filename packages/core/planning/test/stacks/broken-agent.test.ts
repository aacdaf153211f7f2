// @module-tag system

import { monitored, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const SHOP = `${['disk', 'db', 'address'].map((id) => monitored(id)).join('\n')}
group shop disk db address\nlocation home shop 100: n1`;

function withBroken(text: string, resource: string): StackCluster {
  const cluster = new StackCluster(text);
  cluster.brokenAgents.add(`n1 ${resource}`);
  cluster.run(3000);
  return cluster;
}

describe.each([
  ['the first member of a group', SHOP, 'disk'],
  ['a member in the middle of a group', SHOP, 'db'],
  ['a primary', replicatedDatabase(), 'db'],
  [
    'a service that is only colocated with its address',
    `${monitored('db')}\n${monitored('address')}\ncolocation with inf: db address\nlocation home address 100: n1`,
    'db',
  ],
])('beside the broken agent of %s', (_, text, resource) => {
  test('the address stays on a node in standby, and follows after the repair', () => {
    const cluster = withBroken(text, resource);
    cluster.load('node n1 attributes standby=on', 10_000);
    expect(cluster.takeInterruptions()).toEqual([]);
    expect(cluster.resource('address')?.reason).toContain('until its agent is repaired');
    cluster.brokenAgents.clear();
    cluster.run(10_000);
    expect(cluster.where('address')).toEqual([expect.stringMatching(/n[23]/)]);
  });
});

test('a dependent of a resource with a broken agent can be stopped, and is restarted after a crash', () => {
  const cluster = withBroken(SHOP, 'db');
  cluster.crash('n1', 'address');
  cluster.run(5000);
  expect(cluster.takeOperations().filter((line) => !line.endsWith(' db'))).toEqual([
    'n1 stop address',
    'n1 start address',
  ]);
  cluster.load(monitored('address', 'meta target-role=Stopped'), 5000);
  expect(cluster.where('address')).toEqual([]);
});

describe('a resource with a broken agent that loses its ticket', () => {
  function withoutTicket(prepare: (cluster: StackCluster) => void): StackCluster {
    const cluster = new StackCluster(`${monitored('db')}\n${monitored('web')}
location db-home db 100: n3\nlocation web-home web 100: n2\nrsc_ticket site main: db loss-policy=stop`);
    const expires = String(Math.floor(1_900_000_000 + cluster.nowMs / 1000) + 15);
    cluster.submit({ kind: 'siteTicket', id: 'main', change: { granted: 'true', expires }, origin: 'test' });
    cluster.run(2000);
    cluster.brokenAgents.add('n3 db');
    prepare(cluster);
    cluster.run(8000);
    expect([cluster.where('db'), cluster.fenceRuns]).toEqual([['n3'], []]);
    cluster.run(15_000);
    return cluster;
  }

  test('is ended by fencing', () => {
    const cluster = withoutTicket(() => undefined);
    expect([cluster.where('db'), cluster.where('web')]).toEqual([[], ['n2']]);
  });

  test('delays no other recovery if that fencing fails', () => {
    const cluster = withoutTicket((each) => Object.assign(each, { fenceWorks: false }));
    cluster.crash('n2', 'web');
    expect(cluster.run(8000, () => cluster.where('web').length === 1)).toBe(true);
  });

  test('is left alone in maintenance', () => {
    const cluster = withoutTicket((each) => each.maintenance(true));
    expect([cluster.where('db'), cluster.fenceRuns]).toEqual([['n3'], []]);
  });
});

test('a service is not stopped for the restart of a provider that a broken agent prevents', () => {
  const orders = ['a b', 'b c', 'b d'].map((pair, at) => `order o${at} Mandatory: ${pair}`).join('\n');
  const cluster = withBroken(
    `${['a', 'b', 'c', 'd'].map((id) => monitored(id)).join('\n')}\n${orders}\nlocation home c 100: n1`,
    'c',
  );
  cluster.crash(cluster.where('a')[0] ?? '', 'a');
  cluster.run(8000);
  expect(['a', 'b', 'c', 'd'].map((id) => cluster.where(id).length)).toEqual([1, 1, 1, 1]);
});

test('an instance of a clone leaves a node in standby, although the recovery of its provider is blocked', () => {
  const cluster = new StackCluster(`${['a', 'b', 'c', 'copy'].map((id) => monitored(id)).join('\n')}
group base a b c\nlocation home base 100: n2
clone copies copy meta interleave=false\norder after Mandatory: base copies`);
  cluster.brokenAgents.add('n1 copy');
  cluster.run(3000);
  cluster.crash('n2', 'a');
  cluster.run(8000);
  cluster.load('node n2 attributes standby=on', 10_000);
  expect(cluster.where('copy')).toEqual(['n1', 'n3']);
});

test('a resource with a broken agent keeps its capacity from one with a higher priority', () => {
  const cluster = withBroken(
    `${['n1', 'n2', 'n3'].map((node) => `node ${node} utilization memory=${node === 'n2' ? 0 : 1}`).join('\n')}
property placement-strategy=utilization
${monitored('big', 'utilization memory=1 meta priority=10')}\nlocation a big 100: n3
${monitored('small', 'utilization memory=1')}`,
    'small',
  );
  cluster.kill('n3', true);
  cluster.run(8000);
  expect([cluster.where('big'), cluster.where('small')]).toEqual([[], ['n1']]);
});

describe('with room for one service on each of two nodes', () => {
  const CAPACITIES = `node n1 utilization memory=1\nnode n2 utilization memory=0\nnode n3 utilization memory=1
property placement-strategy=utilization`;
  const sized = (id: string, priority: number) =>
    monitored(id, `utilization memory=1 meta priority=${priority}`);

  test('a broken agent gives no precedence to a resource that its own is colocated with', () => {
    const cluster = new StackCluster(`${CAPACITIES}
${sized('shop', 10)}\nlocation a shop 100: n3\n${sized('crm', 5)}\nlocation b crm 100: n1
${sized('mail', 0)}\ncolocation apart -inf: crm mail`);
    expect(['shop', 'crm', 'mail'].map((id) => cluster.where(id))).toEqual([['n3'], ['n1'], []]);
    cluster.takeInterruptions();
    cluster.brokenAgents.add('n1 crm');
    cluster.run(10_000);
    expect(cluster.takeInterruptions()).toEqual([]);
    expect(['shop', 'crm', 'mail'].map((id) => cluster.where(id))).toEqual([['n3'], ['n1'], []]);
  });

  test.each([
    ['a group', 'group stack disk db'],
    ['constraints', 'colocation with inf: db disk\norder first Mandatory: disk db'],
  ])('a resource that a broken agent holds through %s keeps its capacity', (_, link) => {
    const cluster = withBroken(
      `${CAPACITIES}\n${sized('big', 10)}\nlocation a big 100: n3
${sized('disk', 0)}\n${monitored('db')}\n${link}`,
      'db',
    );
    cluster.kill('n3', true);
    cluster.run(8000);
    expect(['big', 'disk', 'db'].map((id) => cluster.where(id))).toEqual([[], ['n1'], ['n1']]);
  });
});

test('a node is fenced if a broken agent keeps another resource from giving up its ticket', () => {
  const cluster = new StackCluster(`${monitored('fs')}\n${monitored('app')}\ngroup shop fs app
location home shop 100: n3\nrsc_ticket site main: fs loss-policy=stop`);
  const setGranted = (granted: string) => {
    cluster.submit({ kind: 'siteTicket', id: 'main', change: { granted }, origin: 'test' });
    cluster.run(5000);
  };
  setGranted('true');
  cluster.brokenAgents.add('n3 app');
  cluster.run(3000);
  expect([cluster.where('fs'), cluster.fenceRuns]).toEqual([['n3'], []]);
  setGranted('false');
  expect(cluster.where('fs')).toEqual([]);
});

describe('a mandatory colocation of a resource with a broken agent', () => {
  test('keeps its partner off the node', () => {
    const text = `${monitored('a')}\n${monitored('b')}\nlocation home a 100: n1\nlocation other b 50: n2`;
    const cluster = new StackCluster(`${text}\ncolocation apart -inf: a b`, ['n1', 'n2']);
    cluster.brokenAgents.add('n1 a');
    cluster.run(3000);
    cluster.load('node n2 attributes standby=on', 5000);
    expect([cluster.where('a'), cluster.where('b')]).toEqual([['n1'], []]);
  });

  test('keeps a primary that crashes twice on the node', () => {
    const cluster = new StackCluster(replicatedDatabase());
    cluster.brokenAgents.add('n1 address');
    for (let crash = 0; crash < 2; crash++) {
      cluster.run(4000);
      cluster.crash('n1', 'db');
    }
    cluster.run(8000);
    expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n1'], ['n1']]);
  });

  test('leads no address to its clone instance, while another one works', () => {
    const cluster = new StackCluster(`${monitored('web')}\nclone webs web\n${monitored('ip')}
location first ip 100: n1\nlocation second ip 50: n3\ncolocation with inf: ip webs`);
    cluster.brokenAgents.add('n3 web');
    cluster.run(3000);
    cluster.kill('n1', true);
    cluster.run(15_000);
    expect(cluster.where('ip')).toEqual(['n2']);
  });
});

test('the status says why a crashed service waits for a dependent with a broken agent', () => {
  const cluster = withBroken(SHOP, 'db');
  cluster.crash('n1', 'disk');
  cluster.run(8000);
  expect(cluster.resource('disk')?.reason).toBe(
    'it is left as it is, because db depends on it: it cannot be moved until its agent is repaired',
  );
});

describe('a guest that was migrated to a node with a broken agent', () => {
  function afterRestartOf(nodes: readonly string[], isReboot: boolean): StackCluster {
    const cluster = new StackCluster(
      `${monitored('vm', 'meta allow-migrate=true')}\nlocation home vm 100: n1`,
    );
    cluster.brokenAgents.add('n2 vm');
    cluster.load('location home vm 100: n2', 5000);
    expect([cluster.where('vm'), cluster.resource('vm')?.blocked]).toEqual([['n2'], true]);
    for (const node of nodes) cluster.kill(node, isReboot || node !== 'n2');
    for (const node of nodes) cluster.boot(node);
    cluster.run(20_000);
    return cluster;
  }

  test.each(['n2', 'n1 n2', 'n1 n2 n3'])('is recovered after a reboot of %s', (nodes) => {
    expect(afterRestartOf(nodes.split(' '), true).where('vm')).toEqual([expect.stringMatching(/n[13]/)]);
  });

  test('is not started again if only the daemon of that node has restarted', () => {
    expect(afterRestartOf(['n1', 'n2', 'n3'], false).where('vm')).toEqual(['n2']);
  });
});

test('a group with a broken agent draws no service that avoids the same rival', () => {
  const cluster = new StackCluster(`${['web', 'rival', 'disk', 'db'].map((id) => monitored(id)).join('\n')}
group shop disk db meta priority=1
colocation web-apart -inf: rival web
colocation shop-apart -inf: shop rival
location home web 100: n3`);
  expect(cluster.where('disk')).toEqual(['n2']);
  cluster.brokenAgents.add('n2 disk');
  cluster.run(3000);
  expect(cluster.takeInterruptions()).toEqual([]);
});
