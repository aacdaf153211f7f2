// @module-tag system

import { monitored, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const cloned = (id: string, meta = 'interleave=true') => `${monitored(id)}\nclone ${id}s ${id} meta ${meta}`;
const on = (id: string, node: string, rest = '') =>
  `${monitored(id, rest)}\nlocation ${id}-home ${id} 100: ${node}`;
const stacked = (dependent: string, provider: string) =>
  `colocation ${dependent}-with inf: ${dependent} ${provider}
order ${dependent}-after Mandatory: ${provider} ${dependent}`;

function withBroken(text: string, instance: string): StackCluster {
  const cluster = new StackCluster(text);
  cluster.brokenAgents.add(instance);
  cluster.run(3000);
  return cluster;
}

function standby(cluster: StackCluster, node: string, value = 'on'): void {
  cluster.load(`node ${node} attributes standby=${value}`, 5000);
}

describe('a broken agent that is only colocated with the promoted role', () => {
  const TEXT = `${replicatedDatabase()}\n${monitored('backup')}\ncolocation beside inf: backup dbs:Promoted`;

  test('keeps the role on a node in standby only until the primary crashes', () => {
    const cluster = withBroken(TEXT, 'n1 backup');
    standby(cluster, 'n1');
    expect(cluster.primaries('db')).toEqual(['n1']);
    cluster.crash('n1', 'db');
    cluster.run(8000);
    expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n2'], ['n2']]);
  });

  test('does not hold the role on a node whose restarted instance may not be promoted', () => {
    const cluster = withBroken(TEXT, 'n1 backup');
    cluster.load('location db-n1 dbs rule role=Promoted -5: #uname eq n1', 3000);
    expect(cluster.primaries('db')).toEqual(['n1']);
    cluster.crash('n1', 'db');
    cluster.run(15_000);
    expect(cluster.primaries('db')).toEqual(['n2']);
  });
});

describe('an instance that a broken agent keeps on its node', () => {
  const TEXT = `${replicatedDatabase()}\n${cloned('proxy')}\n${stacked('proxys', 'dbs')}`;

  test('is promoted when the primary is lost', () => {
    const cluster = withBroken(TEXT, 'n2 proxy');
    cluster.kill('n1', true);
    cluster.run(15_000);
    expect([cluster.primaries('db'), cluster.where('address')]).toEqual([['n2'], ['n2']]);
  });

  test('gives up its promoted role in standby', () => {
    const cluster = withBroken(TEXT, 'n1 proxy');
    standby(cluster, 'n1');
    expect([cluster.where('db'), cluster.primaries('db')]).toEqual([['n1', 'n2', 'n3'], ['n2']]);
  });
});

describe('a provider of a broken agent', () => {
  const TEXT = `${on('disk', 'n1', 'params size=1')}\n${monitored('db')}\n${stacked('db', 'disk')}`;

  test.each([
    ['a new parameter', monitored('disk', 'params size=2')],
    ['a new agent', 'primitive disk ocf:test:other params size=1 op monitor interval=1s'],
    ['a disabling', monitored('disk', 'params size=1 meta target-role=Stopped')],
    ['a new location', 'location disk-home disk 100: n2'],
  ])('is not stopped for %s until the repair, and the status says why', (_, change) => {
    const cluster = withBroken(TEXT, 'n1 db');
    cluster.load(change, 5000);
    expect(cluster.takeOperations().filter((line) => /(start|stop) disk/.test(line))).toEqual([]);
    expect(cluster.resource('disk')?.reason).toContain('db depends on it');
    cluster.brokenAgents.clear();
    cluster.run(8000);
    expect(cluster.takeInterruptions()).toContain('n1 stop disk');
  });

  test('has no remark in the status while nothing asks it to leave', () => {
    expect(withBroken(TEXT, 'n1 db').resource('disk')?.reason).toBeNull();
  });
});

describe('on a node in standby', () => {
  const STACK = `${cloned('disk')}\n${on('db', 'n1')}\n${stacked('db', 'disks')}
${cloned('web')}\n${stacked('webs', 'disks')}\n${on('address', 'n1')}\n${stacked('address', 'webs')}`;

  test('what merely shares a provider with a broken agent leaves', () => {
    const cluster = withBroken(`${STACK}\nlocation only address rule -inf: #uname ne n1`, 'n1 db');
    standby(cluster, 'n1');
    expect(['disk', 'web', 'address'].map((id) => cluster.where(id).includes('n1'))).toEqual([
      true,
      false,
      false,
    ]);
  });

  test('an instance stays beside the one with a broken agent that it is colocated with', () => {
    const cluster = withBroken(STACK, 'n1 disk');
    standby(cluster, 'n1');
    expect(cluster.where('web')).toContain('n1');
    expect(cluster.where('db')).toEqual([expect.stringMatching(/n[23]/)]);
  });

  test('a resource that only starts after a broken agent moves', () => {
    const cluster = withBroken(
      `${on('db', 'n1')}\n${on('web', 'n1')}\norder later Mandatory: db web`,
      'n1 db',
    );
    standby(cluster, 'n1');
    expect(cluster.where('web')).toEqual([expect.stringMatching(/n[23]/)]);
  });

  test('a group member does not keep running without the one before it', () => {
    const members = ['disk', 'db', 'web'].map((id) => monitored(id)).join('\n');
    const cluster = withBroken(`${members}\ngroup shop disk db web\nlocation home shop 100: n1`, 'n1 disk');
    standby(cluster, 'n1');
    cluster.crash('n1', 'db');
    cluster.run(5000);
    expect(cluster.where('web')).toEqual([]);
  });

  test('an instance stops although a lost one keeps their provider there', () => {
    const cluster = new StackCluster(`${on('disk', 'n1')}\n${cloned('web')}
order later Mandatory: disk webs\nlocation only webs -inf: n2`);
    cluster.loseUnfenced('n3');
    standby(cluster, 'n1');
    expect([cluster.where('disk'), cluster.where('web')]).toEqual([['n1'], ['n3']]);
  });
});

test('nothing starts on top of a clone instance whose recovery a broken agent blocks', () => {
  const cluster = withBroken(
    `${monitored('disk')}\n${monitored('fs')}\ngroup storage disk fs\nclone storages storage meta interleave=true
${on('db', 'n1')}\n${stacked('db', 'storages')}\n${cloned('web')}\n${stacked('webs', 'storages')}
${on('address', 'n1')}\n${stacked('address', 'webs')}`,
    'n1 db',
  );
  standby(cluster, 'n1');
  cluster.crash('n1', 'disk');
  cluster.run(3000);
  standby(cluster, 'n1', 'off');
  expect(cluster.where('web')).toEqual(['n2', 'n3']);
  expect(cluster.where('address')).toEqual([expect.stringMatching(/n[23]/)]);
});

test('a provider does not move while a lost node may run a dependent that was added during its absence', () => {
  const cluster = new StackCluster(on('db', 'n1'));
  cluster.loseUnfenced('n3');
  cluster.load(`${monitored('web')}\norder later Mandatory: db web`, 3000);
  standby(cluster, 'n1');
  expect(cluster.takeInterruptions()).toEqual([]);
  expect(cluster.resource('db')?.reason).toContain('web depends on it');
  cluster.fenceWorks = true;
  expect(cluster.run(120_000, () => cluster.where('db').join() === 'n2')).toBe(true);
});

test('a service that could not reach its clone-min again beside a lost node is not stopped for a move', () => {
  const cluster = new StackCluster(
    `${on('app', 'n1')}\n${cloned('base', 'clone-min=3')}\norder after Mandatory: bases app`,
  );
  cluster.loseUnfenced('n3');
  cluster.load('location app-home app 100: n2', 5000);
  expect(cluster.takeInterruptions()).toEqual([]);
});

test('a member of an unordered group is restarted beside one that could not start again', () => {
  const members = ['db', 'address', 'app'].map((id) => monitored(id)).join('\n');
  const cluster = new StackCluster(`${members}\ngroup shop address app meta ordered=false
location home shop 100: n1\nlocation db-home db 100: n3\norder later Mandatory: db app`);
  cluster.loseUnfenced('n3');
  cluster.load('location home shop 100: n2', 3000);
  cluster.crash('n1', 'address');
  cluster.run(5000);
  expect([cluster.where('address'), cluster.where('app')]).toEqual([['n1'], ['n1']]);
});

test('a service that could not start again still stops when the role that it is colocated with ends', () => {
  const cluster =
    new StackCluster(`${on('disk', 'n3')}\n${monitored('db', 'op monitor interval=900ms role=Promoted on-fail=demote')}
clone dbs db meta promotable=true\nlocation primary dbs rule role=Promoted 10: #uname eq n1
location only dbs -inf: n2\norder later Mandatory: disk dbs\n${monitored('address')}\ncolocation with inf: address dbs:Promoted`);
  cluster.loseUnfenced('n3');
  cluster.faults.set('n1 demote db', 7);
  cluster.crash('n1', 'db');
  cluster.run(8000);
  expect([cluster.primaries('db'), cluster.where('address')]).toEqual([[], []]);
});

test('the last member of a group returns after the restart of a provider that a broken member has ignored', () => {
  const members = ['fs', 'db', 'web'].map((id) => monitored(id)).join('\n');
  const cluster = withBroken(
    `${on('disk', 'n1')}\n${members}\ngroup shop fs db web\n${stacked('shop', 'disk')}`,
    'n1 db',
  );
  cluster.crash('n1', 'disk');
  cluster.run(15_000);
  expect([cluster.where('disk'), cluster.where('web')]).toEqual([['n1'], ['n1']]);
});

test.each([
  ['the promoted role', replicatedDatabase()],
  [
    'a clone, and banned from the other nodes',
    `${cloned('db')}\n${monitored('address')}\ncolocation with inf: address dbs\nlocation only address rule -inf: #uname ne n1`,
  ],
])('a service starts beside a broken agent if it is colocated with %s', (_, text) => {
  const cluster = withBroken(text, 'n1 db');
  cluster.load(monitored('address', 'meta target-role=Stopped'), 3000);
  cluster.load(monitored('address', 'meta target-role=Started'), 3000);
  expect(cluster.where('address')).toEqual(['n1']);
});

test('two stacked clones leave a node in standby although their only other instances are lost', () => {
  const cluster = new StackCluster(
    `${cloned('disk')}\n${cloned('web')}\n${stacked('webs', 'disks')}\nlocation only disks -inf: n2`,
  );
  cluster.loseUnfenced('n3');
  standby(cluster, 'n1');
  expect([cluster.where('disk'), cluster.where('web')]).toEqual([['n3'], ['n3']]);
});

test('the last member of a group returns after a failover of the primary that a broken member has ignored', () => {
  const members = ['fs', 'app', 'web'].map((id) => monitored(id)).join('\n');
  const cluster = withBroken(
    `${replicatedDatabase('')}\n${members}\ngroup shop fs app web\nlocation home shop 100: n3
order later Mandatory: dbs:promote shop:start`,
    'n3 app',
  );
  cluster.kill('n1', true);
  cluster.run(25_000);
  expect([cluster.primaries('db'), cluster.where('web')]).toEqual([['n2'], ['n3']]);
});

test('a service stays in standby beside a group whose recovery a broken agent blocks', () => {
  const members = ['disk', 'fs', 'db', 'web'].map((id) => monitored(id)).join('\n');
  const cluster = withBroken(
    `${members}\ngroup shop disk fs db\nlocation home shop 100: n1\ncolocation with inf: web shop`,
    'n1 db',
  );
  cluster.crash('n1', 'fs');
  cluster.run(3000);
  standby(cluster, 'n1');
  expect(cluster.where('web')).toEqual(['n1']);
});

test.each([
  ['a cloned group', `${monitored('fs')}\n${monitored('web')}\ngroup copy fs web\nclone webs copy`],
  ['a clone', cloned('web')],
])('a service moves when the instance of %s beside it cannot be restarted', (_, text) => {
  const cluster = new StackCluster(`${on('disk', 'n3')}\n${text}\norder later Mandatory: disk webs
${on('address', 'n1')}\ncolocation with inf: address webs`);
  cluster.loseUnfenced('n3');
  cluster.crash('n1', 'web');
  cluster.run(8000);
  expect([cluster.where('web'), cluster.where('address')]).toEqual([['n2', 'n3'], ['n2']]);
});

test('a service leaves a node in standby once the colocated provider of a lost instance has crashed', () => {
  const cluster = new StackCluster(`${on('disk', 'n1')}\n${monitored('db')}\ncolocation with inf: db disk
${cloned('web')}\norder later Mandatory: db webs`);
  cluster.loseUnfenced('n3');
  standby(cluster, 'n1');
  expect(cluster.where('disk')).toEqual(['n1']);
  cluster.crash('n1', 'db');
  cluster.run(8000);
  expect([cluster.where('disk'), cluster.where('db')]).toEqual([['n2'], ['n2']]);
});

test('the dependents of a group keep running while its last member blocks the recovery of an earlier one', () => {
  const cluster = withBroken(
    `${monitored('fs')}\n${monitored('db')}\ngroup shop fs db\nlocation home shop 100: n2
${cloned('web')}\norder later Mandatory: shop webs\n${on('mail', 'n1')}`,
    'n2 db',
  );
  cluster.crash('n2', 'fs');
  cluster.run(3000);
  standby(cluster, 'n1');
  expect(cluster.where('web')).toEqual(['n2', 'n3']);
});

test('a group in a crash loop stays beside a service on which a lost instance relies', () => {
  const cluster = new StackCluster(`${monitored('disk')}\n${monitored('fs')}\ngroup store disk fs
location home store 100: n1\n${monitored('db')}\ncolocation with inf: db store
${cloned('web')}\norder later Mandatory: db webs`);
  cluster.loseUnfenced('n3');
  for (let crash = 0; crash < 2; crash++) {
    cluster.crash('n1', 'disk');
    cluster.run(4000);
  }
  expect(['disk', 'fs', 'db'].map((id) => cluster.where(id))).toEqual([['n1'], ['n1'], ['n1']]);
  expect(cluster.takeInterruptions()).not.toContain('n1 stop db');
});

test('the last member of a group keeps running while a broken agent blocks the recovery of the first', () => {
  const members = ['disk', 'fs', 'db', 'web'].map((id) => monitored(id)).join('\n');
  const cluster = withBroken(
    `${members}\ngroup shop disk fs db\nlocation only shop rule -inf: #uname ne n1\ncolocation with inf: web shop`,
    'n1 fs',
  );
  standby(cluster, 'n1');
  cluster.crash('n1', 'disk');
  cluster.run(8000);
  expect([cluster.where('db'), cluster.where('web')]).toEqual([['n1'], ['n1']]);
  expect(cluster.resource('disk')?.reason).toContain('fs depends on it');
  standby(cluster, 'n1', 'off');
  expect(cluster.takeInterruptions()).toEqual([]);
  cluster.brokenAgents.clear();
  cluster.run(8000);
  expect(['disk', 'db', 'web'].map((id) => cluster.where(id))).toEqual([['n1'], ['n1'], ['n1']]);
});

test('a cloned group starts although it has gained a first member while another node is in maintenance', () => {
  const cluster = new StackCluster(`${monitored('web')}\ngroup copy web\nclone webs copy`, ['n1', 'n2']);
  standby(cluster, 'n1');
  cluster.load('node n2 attributes maintenance=on', 2000);
  cluster.load(`${monitored('fs')}\ngroup copy fs web`, 2000);
  standby(cluster, 'n1', 'off');
  expect([cluster.where('fs'), cluster.where('web')]).toEqual([['n1'], ['n1', 'n2']]);
});

test('a clone is not restarted everywhere for an instance of its provider that cannot be recovered', () => {
  const cluster = withBroken(
    `${monitored('disk')}\n${monitored('fs')}\ngroup store disk fs\nclone stores store
${cloned('web', 'interleave=false')}\n${stacked('webs', 'stores')}`,
    'n3 web',
  );
  cluster.crash('n3', 'disk');
  cluster.run(5000);
  expect(cluster.takeInterruptions()).toEqual([]);
});
