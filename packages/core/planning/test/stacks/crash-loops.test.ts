// @module-tag system

import { monitored, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const PAIR = ['n1', 'n2'];
const SHOP = `${monitored('db')}\n${monitored('app')}\ngroup shop db app\nlocation home shop 100: n1`;

function crashTwice(cluster: StackCluster, service: string, apartMs = 4000): void {
  for (const waitMs of [apartMs, 6000]) {
    cluster.crash('n1', service);
    cluster.run(waitMs);
  }
}

describe('a group whose first member crashes twice', () => {
  test.each<[string, string, (cluster: StackCluster) => void]>([
    ['cannot start', '', ({ faults }) => faults.set('n2 start app', 1)],
    ['is not installed', '', ({ faults }) => faults.set('n2 start app', 5)],
    ['is excluded', 'location never app -inf: n2', () => undefined],
  ])('runs on its own node if its second member %s on the other', (_, text, damage) => {
    const cluster = new StackCluster(`${SHOP}\n${text}`, PAIR);
    damage(cluster);
    crashTwice(cluster, 'db');
    expect([cluster.where('db'), cluster.where('app')]).toEqual([['n1'], ['n1']]);
    expect(cluster.status().failures.filter(({ isAvoided }) => isAvoided)).toEqual([]);
  });

  test('does not evict a healthy service from the other node', () => {
    const other = `${monitored('mail')}\nlocation only mail -inf: n1\ncolocation apart -inf: mail shop`;
    const cluster = new StackCluster(`${SHOP}\n${other}`, PAIR);
    crashTwice(cluster, 'db');
    expect(['db', 'app', 'mail'].map((id) => cluster.where(id))).toEqual([['n1'], ['n1'], ['n2']]);
    expect(cluster.takeInterruptions()).not.toContain('n2 stop mail');
  });

  test.each([
    [
      'capacity',
      'node n1 utilization cpu=1\nnode n2 utilization cpu=1\nproperty placement-strategy=utilization',
    ],
    ['anti-colocation', 'colocation apart -inf: mail shop'],
  ])('returns if the service with which it swapped places for %s cannot start', (_, limit) => {
    const load = 'utilization cpu=1';
    const cluster = new StackCluster(
      `${monitored('db')} ${load}\n${monitored('app')}\ngroup shop db app meta priority=10
${monitored('mail')} ${load}\nlocation home shop 100: n1\nrsc_defaults resource-stickiness=1000\n${limit}`,
      PAIR,
    );
    cluster.faults.set('n1 start mail', 1);
    crashTwice(cluster, 'db');
    cluster.run(30_000);
    expect(['db', 'app', 'mail'].map((id) => cluster.where(id))).toEqual([['n1'], ['n1'], ['n2']]);
  });

  test('returns if it cannot start itself after swapping places with an anti-colocated service', () => {
    const other = `${monitored('mail')}\ncolocation apart -inf: shop mail\nrsc_defaults resource-stickiness=1000`;
    const cluster = new StackCluster(`${SHOP}\n${other}`, PAIR);
    cluster.faults.set('n2 start db', 1);
    crashTwice(cluster, 'app');
    cluster.run(30_000);
    expect(['db', 'app', 'mail'].map((id) => cluster.where(id))).toEqual([['n1'], ['n1'], ['n2']]);
  });

  test('may use its node again after it has been stable, which takes longer after each failure there', () => {
    const cluster = new StackCluster(SHOP, PAIR);
    let offsetMs = 0;
    const placeAfter = (minutes: number) => {
      offsetMs += minutes * 60_000;
      for (const node of PAIR) cluster.wallOffsets.set(node, offsetMs);
      cluster.run(3000);
      cluster.load(`property passed=${offsetMs}`);
      return cluster.where('app').join();
    };
    crashTwice(cluster, 'db');
    expect([placeAfter(14), placeAfter(1)]).toEqual(['n2', 'n1']);
    cluster.crash('n1', 'db');
    cluster.run(3000);
    expect([placeAfter(29), placeAfter(1)]).toEqual(['n2', 'n1']);
  });
});

test('a primary that crashes every 90 s gives up its role, and stays a replica', () => {
  const cluster = new StackCluster(replicatedDatabase());
  crashTwice(cluster, 'db', 90_000);
  expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n2'], ['n2']]);
  cluster.takeOperations();
  crashTwice(cluster, 'db', 90_000);
  expect(cluster.takeInterruptions()).toEqual(['n1 stop db', 'n1 stop db']);
  expect(cluster.where('db')).toEqual(['n1', 'n2', 'n3']);
});

test('a primary that keeps crashing keeps its role if no other instance may take it', () => {
  const cluster = new StackCluster(
    `${replicatedDatabase()}\nlocation only dbs rule role=Promoted -inf: #uname ne n1`,
  );
  crashTwice(cluster, 'db');
  expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n1'], ['n1']]);
});

describe('an address beside a clone instance that crashes every 40 s', () => {
  const SITE = `${monitored('web')}\nclone webs web\n${monitored('address')}
colocation together inf: address webs\nlocation home address 100: n1`;

  test('moves to another instance', () => {
    const cluster = new StackCluster(SITE, PAIR);
    crashTwice(cluster, 'web', 40_000);
    cluster.run(60_000);
    expect([cluster.where('web'), cluster.where('address')]).toEqual([PAIR, ['n2']]);
  });

  test('stays if it cannot run anywhere else', () => {
    const cluster = new StackCluster(`${SITE}\nlocation never address -inf: n2`, PAIR);
    crashTwice(cluster, 'web', 40_000);
    expect([cluster.where('web'), cluster.where('address')]).toEqual([PAIR, ['n1']]);
  });
});

describe('after a power failure whose storage returns late', () => {
  test.each([
    ['a clone', 'clone mounts mount'],
    ['a cloned group', `${monitored('volume')}\ngroup storage volume mount\nclone mounts storage`],
  ])('%s is retried on each node, and its dependent starts', (_, clone) => {
    const cluster = new StackCluster(
      `${monitored('mount')}\n${clone}\n${monitored('app')}\norder first Mandatory: mounts app\ncolocation with inf: app mounts`,
      PAIR,
    );
    for (const node of PAIR) cluster.kill(node, true);
    for (const node of PAIR) cluster.faults.set(`${node} start mount`, 1);
    for (const node of PAIR) cluster.boot(node);
    cluster.run(20_000);
    cluster.faults.delete('n2 start mount');
    expect(cluster.run(25_000, () => cluster.where('app').length === 1)).toBe(true);
    cluster.takeOperations();
    cluster.faults.clear();
    expect(cluster.run(90_000, () => cluster.where('mount').length === 2)).toBe(true);
    expect(cluster.takeInterruptions().filter((line) => line.startsWith('n2'))).toEqual([]);
  });
});

test('the last member of a group is retried beside the first, although no other node has room', () => {
  const load = 'utilization cpu=1';
  const cluster = new StackCluster(
    `node n1 ${load}\nnode n2 ${load}\nproperty placement-strategy=utilization
${monitored('mail', `${load} meta priority=1`)}\nlocation mail-home mail 100: n1
${monitored('db', load)}\n${monitored('app')}\ngroup shop db app`,
    PAIR,
  );
  cluster.faults.set('n2 start app', 1);
  cluster.crash('n2', 'app');
  cluster.run(5000);
  expect([cluster.where('db'), cluster.where('app')]).toEqual([['n2'], []]);
  cluster.faults.clear();
  cluster.run(30_000);
  expect(['mail', 'db', 'app'].map((id) => cluster.where(id))).toEqual([['n1'], ['n2'], ['n2']]);
});

test('a primary is restarted once, and without a failure, when the clone below it crashes', () => {
  const cluster = new StackCluster(`${replicatedDatabase('notify=true interleave=true')}\n${monitored('disk')}
clone disks disk meta interleave=true\norder disk-first Mandatory: disks dbs\ncolocation on-disk inf: dbs disks`);
  cluster.crash('n1', 'disk');
  cluster.run(8000);
  expect(cluster.takeInterruptions()).toEqual([
    'n1 stop address',
    'n1 demote db',
    'n1 stop db',
    'n1 stop disk',
  ]);
  expect(cluster.status().failures.map(({ resource }) => resource)).toEqual(['disk']);
  expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n1'], ['n1']]);
});

test.each(['n1', 'n2', 'n3'])(
  'an instance that is colocated with an interleaved clone is retried on %s',
  (node) => {
    const cluster = new StackCluster(`${monitored('disk')}\nclone disks disk meta interleave=true
${monitored('web')}\nclone webs web meta interleave=true\ncolocation with inf: webs disks`);
    for (const each of ['n1', 'n2', 'n3']) {
      cluster.faults.set(`${each} start web`, 1);
      cluster.crash(each, 'web');
    }
    cluster.run(5000);
    cluster.faults.delete(`${node} start web`);
    expect(cluster.run(60_000, () => cluster.where('web').includes(node))).toBe(true);
  },
);

describe('a service that has failed everywhere, and has started again where its dependent cannot run', () => {
  function afterOutage(repaired: readonly string[]): StackCluster {
    const cluster = new StackCluster(
      `${monitored('disk')}\n${monitored('app')}\ncolocation with inf: app disk
order later Mandatory: disk app\nlocation only app -inf: n1`,
      ['n1', 'n2'],
    );
    for (const node of ['n1', 'n2']) cluster.faults.set(`${node} start disk`, 1);
    cluster.crash('n2', 'disk');
    cluster.run(5000);
    cluster.faults.delete('n1 start disk');
    cluster.load('node n2 attributes standby=on', 15_000);
    expect([cluster.where('disk'), cluster.where('app')]).toEqual([['n1'], []]);
    for (const node of repaired) cluster.faults.delete(`${node} start disk`);
    cluster.takeOperations();
    cluster.load('node n2 attributes standby=off', 60_000);
    return cluster;
  }

  test('moves to the node of the dependent', () => {
    expect(afterOutage(['n2']).where('app')).toEqual(['n2']);
  });

  test('tries that node only once', () => {
    const cluster = afterOutage([]);
    expect(cluster.takeOperations().filter((line) => line.endsWith('start disk'))).toEqual([
      'n2 start disk',
      'n1 start disk',
    ]);
  });
});

test('a primary that crashes twice keeps its role, even if more resources could run without it', () => {
  const members = ['a', 'b', 'c'].map((id) => monitored(id)).join('\n');
  const cluster = new StackCluster(`${replicatedDatabase()}\n${members}\ngroup batch a b c
colocation apart -inf: batch address\nlocation only { dbs batch } rule -inf: #uname ne n1`);
  for (let crash = 0; crash < 2; crash++) {
    cluster.crash('n1', 'db');
    cluster.run(5000);
  }
  expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n1'], ['n1']]);
});
