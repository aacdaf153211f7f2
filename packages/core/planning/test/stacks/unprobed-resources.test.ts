// @module-tag system

import {
  CrmCluster,
  FENCING,
  monitored,
  NODES,
  replicatedDatabase,
  StackCluster,
} from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const FILES = monitored('files');
const files = (meta: string) => `${monitored('files', `meta ${meta}`)}\nlocation home files 100: n1`;

/** Returns a node other than n1 in the given role. */
function otherNode(cluster: StackCluster, isLeader: boolean): string {
  if (cluster.leader()?.name === 'n1') {
    cluster.stopDaemon('n1');
    cluster.boot('n1');
    cluster.run(8000);
  }
  const leader = cluster.leader()?.name;
  return NODES.find((name) => name !== 'n1' && (name === leader) === isLeader) ?? '';
}

describe('a resource that is added while a node is lost', () => {
  test('waits until that node is fenced, also under a new leader, and the status says why', () => {
    const cluster = new StackCluster('');
    cluster.host('n3').active.add('files');
    cluster.loseUnfenced('n3');
    cluster.load(FILES, 5000);
    cluster.restartFromSnapshot([]);
    for (const name of ['n1', 'n2']) cluster.kill(name, false);
    for (const name of ['n1', 'n2']) cluster.boot(name);
    cluster.run(15_000);
    expect(cluster.where('files')).toEqual(['n3']);
    expect(cluster.resource('files')).toMatchObject({
      blocked: true,
      mayRunOn: ['n3'],
      reason: 'it may be running on n3, which is lost and has not probed it',
    });
    cluster.fenceWorks = true;
    expect(cluster.run(120_000, () => cluster.where('files').join() === 'n1')).toBe(true);
  });

  test('is adopted when that node returns', () => {
    const cluster = new StackCluster('');
    cluster.host('n3').active.add('files');
    cluster.loseUnfenced('n3');
    cluster.load(FILES, 5000);
    cluster.cuts.clear();
    cluster.run(20_000);
    expect(cluster.resource('files')).toMatchObject({ nodes: ['n3'], blocked: false });
  });

  test('gets replicas, but no primary', () => {
    const cluster = new StackCluster('');
    cluster.loseUnfenced('n3');
    cluster.load(replicatedDatabase(), 8000);
    expect([cluster.where('db'), cluster.primaries('db'), cluster.where('address')]).toEqual([
      ['n1', 'n2'],
      [],
      [],
    ]);
  });

  test('interrupts no service that it would displace or precede', () => {
    const cluster = new StackCluster(`${monitored('web')}\n${monitored('mail')}`);
    cluster.loseUnfenced('n3');
    cluster.load(
      `${files('priority=10')}\norder first Mandatory: files web\ncolocation apart -inf: mail files`,
      8000,
    );
    expect(cluster.takeInterruptions()).toEqual([]);
  });

  test('is refused by the start gate if the policy engine starts it', () => {
    const cluster = new StackCluster('');
    const { policy } = cluster;
    cluster.policy = ({ status, ...input }) =>
      policy({
        ...input,
        status: { ...status, nodes: status.nodes.map(({ restrictions: _, ...node }) => node) },
      });
    cluster.loseUnfenced('n3');
    cluster.load(FILES, 5000);
    expect(cluster.where('files')).toEqual([]);
    expect(cluster.logged('start-refused')).not.toEqual([]);
  });

  test('is not recorded below feature level 10, whose entries an older node could not read', () => {
    const cluster = new CrmCluster(FENCING, NODES, 9);
    cluster.fenceWorks = false;
    cluster.isolate('n3');
    cluster.run(15_000);
    cluster.load(FILES);
    cluster.submit({ kind: 'cleanup', refresh: true, origin: 'test' });
    cluster.run(2000);
    expect(JSON.stringify(cluster.host('n1').entries)).not.toMatch(/unprobed|"probed"[^}]*"index"/);
  });
});

test.each([true, false])(
  'a stopped resource that a lost node has probed can be started (leader: %s)',
  (isLeader) => {
    const cluster = new StackCluster(files('target-role=Stopped'));
    cluster.loseUnfenced(otherNode(cluster, isLeader));
    cluster.load(files('target-role=Started'), 5000);
    expect(cluster.where('files')).toEqual(['n1']);
  },
);

describe.each([
  ['is-managed=false', (isOn: boolean) => files(`is-managed=${!isOn}`)],
  ['maintenance-mode', (isOn: boolean) => `property maintenance-mode=${isOn}`],
])('after %s, during which a node was lost', (_, hands) => {
  function afterwards(byHand: (cluster: StackCluster) => void): StackCluster {
    const cluster = new StackCluster(files('is-managed=true'));
    cluster.load(hands(true));
    byHand(cluster);
    cluster.loseUnfenced('n3');
    cluster.load(hands(false), 8000);
    return cluster;
  }

  test('a service that was moved there by hand is not started again', () => {
    const cluster = afterwards((each) => {
      each.crash('n1', 'files');
      each.host('n3').active.add('files');
    });
    expect(cluster.where('files')).toEqual(['n3']);
  });

  test('a service that has kept running is restarted after a crash', () => {
    const cluster = afterwards(() => undefined);
    cluster.crash('n1', 'files');
    expect(cluster.run(8000, () => cluster.where('files').length === 1)).toBe(true);
  });
});

test('a refresh beside a lost node blocks a stopped resource, but not the restart of a running one', () => {
  const cluster = new StackCluster(
    `${files('target-role=Stopped')}\n${monitored('web')}\nlocation w web 100: n2`,
  );
  cluster.host('n3').active.add('files');
  cluster.loseUnfenced('n3');
  cluster.submit({ kind: 'cleanup', refresh: true, origin: 'test' });
  cluster.load(files('target-role=Started'), 5000);
  cluster.crash('n2', 'web');
  cluster.run(5000);
  expect([cluster.where('files'), cluster.where('web')]).toEqual([['n3'], ['n2']]);
});
