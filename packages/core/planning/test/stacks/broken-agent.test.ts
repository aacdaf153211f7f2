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
