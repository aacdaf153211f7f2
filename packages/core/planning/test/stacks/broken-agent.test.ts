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
