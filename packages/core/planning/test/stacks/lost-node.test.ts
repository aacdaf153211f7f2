// @module-tag system

import { monitored, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const on = (id: string, node: string, rest = '') =>
  `${monitored(id, rest)}\nlocation ${id}-home ${id} 100: ${node}`;

describe('beside a replica that cannot be fenced', () => {
  function withLostReplica(): StackCluster {
    const cluster = new StackCluster(replicatedDatabase());
    expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n1'], ['n1']]);
    cluster.loseUnfenced('n3');
    expect(cluster.takeInterruptions()).toEqual([]);
    return cluster;
  }

  test('a crashed primary is recovered', () => {
    const cluster = withLostReplica();
    cluster.crash('n1', 'db');
    cluster.run(8000);
    expect(cluster.primaries('db')).toHaveLength(1);
    expect(cluster.where('address')).toEqual(cluster.primaries('db'));
  });

  test('a crashed replica is restarted', () => {
    const cluster = withLostReplica();
    cluster.crash('n2', 'db');
    expect(cluster.run(8000, () => cluster.where('db').includes('n2'))).toBe(true);
  });

  test('the role and the address leave a node in standby', () => {
    const cluster = withLostReplica();
    cluster.load('node n1 attributes standby=on', 8000);
    expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n2'], ['n2']]);
  });
});

test('beside a primary that cannot be fenced, replicas are restarted and none is promoted', () => {
  const cluster = new StackCluster(replicatedDatabase());
  cluster.loseUnfenced('n1');
  cluster.crash('n2', 'db');
  cluster.run(8000);
  expect([cluster.where('db'), cluster.primaries('db')]).toEqual([['n1', 'n2', 'n3'], ['n1']]);
  expect(cluster.logged('start-refused')).toEqual([]);
  cluster.fenceWorks = true;
  expect(cluster.run(120_000, () => cluster.where('address').join() === 'n2')).toBe(true);
});

describe('nothing makes room for a service on a node that cannot be fenced', () => {
  const room = (priority: number) => `utilization memory=48 meta priority=${priority}`;
  test.each([
    [
      'capacity',
      `${['n1', 'n2', 'n3'].map((node) => `node ${node} utilization memory=64`).join('\n')}
property placement-strategy=utilization
${on('crm', 'n3', room(10))}\n${on('mail', 'n2', room(1))}\n${on('shop', 'n1', room(1))}`,
    ],
    [
      'anti-colocation',
      `${on('crm', 'n3')}\n${on('mail', 'n2')}\n${on('shop', 'n1')}
colocation a -inf: mail crm\ncolocation b -inf: shop crm\ncolocation c -inf: shop mail`,
    ],
  ])('%s', (_, text) => {
    const cluster = new StackCluster(text);
    cluster.loseUnfenced('n3');
    expect(cluster.takeInterruptions()).toEqual([]);
    expect(cluster.resource('crm')).toMatchObject({ blocked: true, managed: true, mayRunOn: ['n3'] });
  });

  test('nor for a stopped service of lower priority that it is colocated with', () => {
    const cluster = new StackCluster(
      `node n1 utilization memory=64\nnode n3 utilization memory=64\nproperty placement-strategy=utilization
${on('shop', 'n1', room(10))}\n${on('crm', 'n3', room(5))}\n${on('mail', 'n1', room(1))}
colocation apart -inf: crm mail\nlocation only mail -inf: n3`,
    );
    expect(['shop', 'crm', 'mail'].map((id) => cluster.where(id))).toEqual([['n1'], ['n3'], []]);
    cluster.loseUnfenced('n3');
    expect(cluster.takeInterruptions()).toEqual([]);
  });

  test('nor for a crashed service that depends on it', () => {
    const cluster = new StackCluster(`${on('db', 'n3')}\n${on('app', 'n1', 'meta migration-threshold=1')}
${on('batch', 'n2')}\norder db-first Mandatory: db app\ncolocation apart -inf: batch app
location only batch -inf: n1`);
    cluster.loseUnfenced('n3');
    cluster.crash('n1', 'app');
    cluster.run(10_000);
    expect(cluster.takeInterruptions()).toEqual(['n1 stop app']);
    expect(cluster.resource('app')?.reason).toContain('it depends on db, which waits for n3 to be fenced');
  });
});

describe('beside a service on a node that cannot be fenced', () => {
  function withLost(text: string): StackCluster {
    const cluster = new StackCluster(`${on('db', 'n3')}\n${text}`);
    cluster.loseUnfenced('n3');
    expect(cluster.takeInterruptions()).toEqual([]);
    return cluster;
  }

  test('a guest leaves a node in standby by live migration', () => {
    const cluster = withLost(on('vm', 'n1', 'meta allow-migrate=true'));
    cluster.load('node n1 attributes standby=on', 8000);
    expect(cluster.where('vm')).toEqual(['n2']);
    expect(cluster.takeOperations()).toContain('n1 migrate_to vm');
  });

  test.each(['Optional', 'Serialize'])('a crashed service with an %s order after it is restarted', (kind) => {
    const cluster = withLost(`${on('web', 'n1')}\norder later ${kind}: db web`);
    cluster.crash('n1', 'web');
    expect(cluster.run(8000, () => cluster.where('web').length === 1)).toBe(true);
  });

  test('its dependent keeps running, and is not stopped for a move', () => {
    const cluster = withLost(`${on('web', 'n1')}\norder later Mandatory: db web`);
    cluster.load('node n1 attributes standby=on', 8000);
    expect(cluster.takeInterruptions()).toEqual([]);
    expect(cluster.resource('web')?.reason).toContain('it depends on db, which waits for n3 to be fenced');
    cluster.load(on('web', 'n1', 'meta target-role=Stopped'), 8000);
    expect(cluster.where('web')).toEqual([]);
  });

  const STORAGE = `${monitored('disk')}\n${monitored('nfs')}\ngroup storage disk nfs
location storage-home storage 100: n1\norder storage-first Mandatory: storage db`;

  test('its provider does not move until the node is fenced', () => {
    const cluster = withLost(STORAGE);
    cluster.load('node n1 attributes standby=on', 8000);
    expect(cluster.takeInterruptions()).toEqual([]);
    expect(cluster.resource('nfs')?.reason).toContain('db depends on it');
    cluster.fenceWorks = true;
    cluster.run(120_000, () => cluster.where('db').join() === 'n2');
    expect(['disk', 'nfs', 'db'].map((id) => cluster.where(id))).toEqual([['n2'], ['n2'], ['n2']]);
  });

  test('its provider is recovered after a crash', () => {
    const cluster = withLost(STORAGE);
    cluster.crash('n1', 'disk');
    cluster.run(8000);
    expect(cluster.takeOperations()).toEqual([
      'n1 stop nfs',
      'n1 stop disk',
      'n1 start disk',
      'n1 start nfs',
    ]);
  });

  test('a service that must be colocated with it starts nowhere else', () => {
    const cluster = withLost(monitored('web', 'meta target-role=Stopped'));
    cluster.load(`${monitored('web', 'meta target-role=Started')}\ncolocation together inf: web db`, 8000);
    expect(cluster.where('web')).toEqual([]);
  });
});

test('a service leaves a clone instance that cannot be restarted before a lost node is fenced', () => {
  const cluster =
    new StackCluster(`${on('db', 'n3')}\n${monitored('web')}\nclone webs web\norder first Mandatory: db webs
${on('address', 'n1')}\ncolocation with inf: address webs`);
  cluster.loseUnfenced('n3');
  cluster.crash('n1', 'web');
  cluster.run(8000);
  expect(cluster.where('address')).toEqual(['n2']);
});

test('a crashed service is restarted beside a failed stop whose node cannot be fenced', () => {
  const cluster = new StackCluster(`${on('db', 'n3')}\n${on('mail', 'n3')}\n${on('web', 'n1')}`);
  cluster.fenceWorks = false;
  cluster.faults.set('n3 stop db', 1);
  cluster.load('location db-home db 100: n2', 15_000);
  cluster.crash('n1', 'web');
  cluster.crash('n3', 'mail');
  cluster.run(10_000);
  expect(['db', 'web', 'mail'].map((id) => cluster.where(id))).toEqual([['n3'], ['n1'], ['n3']]);
  cluster.fenceWorks = true;
  expect(cluster.run(120_000, () => cluster.where('db').join() === 'n2')).toBe(true);
});

test.each([
  ['clone-min', `${monitored('base')}\nclone bases base meta clone-min=3\norder after Mandatory: bases app`],
  ['require-all=false', `${on('a', 'n3')}\n${on('b', 'n3')}\norder after Mandatory: [ a b ] app`],
])('instances on a lost node stop nothing, and permit no start by %s', (_, text) => {
  const cluster = new StackCluster(`${on('app', 'n1')}\n${text}`);
  cluster.loseUnfenced('n3');
  expect(cluster.where('app')).toEqual(['n1']);
  cluster.crash('n1', 'app');
  cluster.run(10_000);
  expect(cluster.where('app')).toEqual([]);
});

test('a resource that a lost node keeps in place still repels its anti-colocated partner', () => {
  const cluster = new StackCluster(`${on('db', 'n3')}\n${on('a', 'n1')}\n${on('b', 'n2')}
order after Mandatory: db a\ncolocation apart -inf: a b`);
  cluster.loseUnfenced('n3');
  cluster.load('node n2 attributes standby=on', 10_000);
  expect([cluster.where('a'), cluster.where('b')]).toEqual([['n1'], []]);
});

test('services are restarted beside a node that was lost in maintenance', () => {
  const cluster = new StackCluster(`${replicatedDatabase()}\n${on('web', 'n1')}`);
  cluster.load('node n3 attributes maintenance=true');
  cluster.loseUnfenced('n3');
  for (const id of ['db', 'web']) cluster.crash('n1', id);
  cluster.run(10_000);
  expect([cluster.primaries('db'), cluster.where('web')]).toEqual([['n1'], ['n1']]);
});

describe('a crashed service whose colocated dependent cannot start before a lost node is fenced', () => {
  function afterCrash(meta: string): StackCluster {
    const cluster = new StackCluster(`${on('db', 'n3')}\n${on('address', 'n1', meta)}\n${monitored('app')}
order after Mandatory: db app\ncolocation with inf: app address`);
    cluster.loseUnfenced('n3');
    cluster.load('location address-home address 100: n2', 5000);
    expect(cluster.takeInterruptions()).toEqual([]);
    cluster.crash('n1', 'address');
    cluster.run(10_000);
    return cluster;
  }

  test('is restarted in place, and moves after the fencing', () => {
    const cluster = afterCrash('');
    expect([cluster.where('address'), cluster.where('app')]).toEqual([['n1'], ['n1']]);
    cluster.fenceWorks = true;
    expect(cluster.run(120_000, () => cluster.where('app').join() === 'n2')).toBe(true);
  });

  test('still leaves a node from which its failure bans it', () => {
    expect(afterCrash('meta migration-threshold=1').where('address')).toEqual(['n2']);
  });
});
