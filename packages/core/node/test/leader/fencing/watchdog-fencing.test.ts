// @module-tag system

import { CrmCluster, clusterWith, FENCING, NODES, resets, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const WATCHDOG = 'property fencing-watchdog-timeout=5s';
const on = (id: string, node: string, rest = '') =>
  `${service(id, rest)}\nlocation ${id}-home ${id} 100: ${node}`;
const stateOf = (cluster: CrmCluster, node: string) =>
  cluster.status().nodes.find(({ name }) => name === node)?.state;

/** Runs the cluster, and returns the largest number of nodes on which one service was active at a start. */
function peakOver(cluster: CrmCluster, forMs: number): number {
  let peak = 0;
  cluster.onActive = (id) => {
    peak = Math.max(peak, cluster.where(id).length);
  };
  cluster.run(forMs);
  return peak;
}

function restartWith(cluster: CrmCluster, node: string, detectionTimeoutMs: number): void {
  cluster.stopDaemon(node);
  cluster.host(node).detectionTimeoutMs = detectionTimeoutMs;
  cluster.boot(node);
  cluster.run(30_000);
}

describe('a node with a watchdog that is cut off', () => {
  test.each([
    ['is unique by implication', 'meta clone-max=3 clone-node-max=3', 1],
    ['is unique through the defaults', '\nrsc_defaults globally-unique=true clone-node-max=3', 1],
    ['has clone-max=1 through the defaults', '\nrsc_defaults clone-max=1\nlocation l apps 100: n3', 1],
    ['has clone-max=2', 'meta clone-max=2\nlocation l apps 100: n3', 2],
  ])('is replaced only after it has stopped a clone that %s', (_, rest, limit) => {
    const cluster = new CrmCluster(`${WATCHDOG}\n${service('app')}\nclone apps app ${rest}`);
    expect(cluster.host('n3').active.size).toBe(1);
    cluster.isolate('n3');
    expect(peakOver(cluster, 20_000)).toBe(limit);
  });

  test.each(['stop', 'demote', 'freeze'])('gives up one of two promoted roles first (%s)', (policy) => {
    const cluster = new CrmCluster(`${WATCHDOG} no-quorum-policy=${policy}\n${service('db')}
      clone dbs db meta promotable=true promoted-max=2
      location any dbs rule $role=Promoted 10: defined #uname\nlocation home dbs role=Promoted 100: n3`);
    expect(cluster.takeOperations()).toContain('n3 promote db');
    cluster.isolate('n3');
    expect(cluster.run(20_000, () => cluster.trail.some((line) => line.includes('promote')))).toBe(true);
    expect(cluster.where('db')).toEqual(['n1', 'n2']);
  });

  test('stops its anonymous instances, and is not called fenced because it was not reset', () => {
    const cluster = new CrmCluster(`${WATCHDOG}\n${service('app')}\nclone apps app`);
    cluster.isolate('n3');
    cluster.run(20_000);
    expect([cluster.where('app'), resets(cluster), cluster.logged('n1 fenced')]).toEqual([
      ['n1', 'n2'],
      [],
      [],
    ]);
    expect(cluster.status().nodes[2]).toMatchObject({ state: 'offline', watchdogExpired: true });
  });

  test('is not reset if it returns before its timeout', () => {
    const cluster = new CrmCluster(`${WATCHDOG}\n${on('db', 'n3')}`);
    cluster.isolate('n3');
    cluster.run(2500);
    cluster.cuts.clear();
    cluster.run(30_000);
    expect([resets(cluster), stateOf(cluster, 'n3'), cluster.where('db')]).toEqual([[], 'online', ['n3']]);
  });

  test('is given its own, longer lease, also by a leader that restarted from a snapshot', () => {
    const cluster = new CrmCluster(`${WATCHDOG} no-quorum-policy=freeze\n${on('db', 'n3')}`);
    restartWith(cluster, 'n3', 20_000);
    cluster.restartFromSnapshot(['n2']);
    cluster.stopDaemon('n1');
    cluster.boot('n1');
    cluster.run(10_000);
    expect([cluster.leader()?.name, cluster.where('db')]).toEqual(['n2', ['n3']]);
    const { warnings } = cluster.status();
    cluster.isolate('n3');
    expect(peakOver(cluster, 150_000)).toBe(1);
    expect(warnings.join()).toContain('20000 ms on n3');
  });
});

test('unsafe-recovery waits for the longer lease of the lost node', () => {
  const cluster = new CrmCluster(`property unsafe-recovery=true\n${on('db', 'n3')}`);
  restartWith(cluster, 'n3', 20_000);
  expect(cluster.where('db')).toEqual(['n3']);
  cluster.isolate('n3');
  expect(peakOver(cluster, 40_000)).toBe(1);
});

test('a date rule for maintenance does not keep a node from stopping under unsafe-recovery', () => {
  const cluster = new CrmCluster(`property unsafe-recovery=true\n${on('db', 'n3')}`);
  cluster.load('property window: rule date gt 2020-01-01 maintenance-mode=true');
  cluster.isolate('n3');
  cluster.edit((draft) => draft.delete(['window']), 0);
  expect(peakOver(cluster, 20_000)).toBe(1);
});

test.each([[[30_000, 30_000, 30_000]], [[1000, 1000, 30_000]]])(
  'an election that outlasts the watchdog timeout resets no node (%j)',
  (timeouts) => {
    const cluster = new CrmCluster('property fencing-watchdog-timeout=2s');
    for (const at of [0, 1, 2]) restartWith(cluster, NODES[at]!, timeouts[at]!);
    const leader = cluster.leader()?.name ?? '';
    const [one = '', other = ''] = NODES.filter((name) => name !== leader);
    cluster.load(`${on('web', one)}\n${on('db', other)}`);
    cluster.takeOperations();
    cluster.kill(leader, true);
    cluster.run(100_000);
    expect([resets(cluster), cluster.takeOperations()]).toEqual([[leader], []]);
  },
);

test('the recorded watchdog timeouts still outlast the elections of a slow node while it is fenced', () => {
  const cluster = new CrmCluster(`${FENCING}\nproperty fencing-watchdog-timeout=2s`);
  restartWith(cluster, 'n3', 5000);
  const recorded = () =>
    JSON.stringify(cluster.host('n1').entries)
      .match(/"timeoutMs":\d+/g)
      ?.at(-1);
  expect(recorded()).toBe('"timeoutMs":15000');
  cluster.kill('n3', true);
  cluster.run(20_000);
  expect([stateOf(cluster, 'n3'), recorded()]).toEqual(['fenced', '"timeoutMs":15000']);
});

// Such a node keeps feeding its watchdog, because no quorum can form without it.
test('the watchdog timeout of a lost node no longer counts once that node is one of two voters', () => {
  const cluster = new CrmCluster(`${WATCHDOG} no-quorum-policy=freeze\n${on('db', 'n3')}`);
  // Only the heartbeats of n3 are lost, so it still stores the log.
  cluster.encode = ({ name }, envelope) =>
    name === 'n3'
      ? { ...envelope, parts: envelope.parts.filter(({ kind }) => kind !== 'membership') }
      : envelope;
  expect(cluster.run(5000, () => cluster.logged('member-lost').length > 0)).toBe(true);
  cluster.stopDaemon('n2');
  expect(cluster.host('n1').node?.inspect().voters).toEqual(['n1', 'n3']);
  cluster.run(20_000);
  expect([cluster.logged('watchdog-expired'), cluster.where('db')]).toEqual([[], ['n3']]);
});

describe('a reachable node that must be fenced', () => {
  const FATAL = 'op monitor interval=1s on-fail=fence';

  test.each([
    ['a follower', 'n3', ''],
    ['the leader', 'n1', ''],
    ['a node whose fence device fails', 'n3', FENCING],
  ])('is reset by its watchdog after on-fail=fence: %s', (_, node, device) => {
    const cluster = new CrmCluster(`${WATCHDOG}\n${device}\n${on('db', node, FATAL)}`);
    cluster.fenceWorks = false;
    cluster.host(node).active.delete('db');
    expect(cluster.run(30_000, () => cluster.where('db').length > 0)).toBe(true);
    expect([resets(cluster), stateOf(cluster, node)]).toEqual([[node], 'fenced']);
    cluster.boot(node);
    cluster.run(20_000);
    expect([cluster.host(node).boots, stateOf(cluster, node)]).toEqual([2, 'online']);
  });

  test.each<[string, (cluster: CrmCluster) => void]>([
    ['nothing else happens', () => undefined],
    [
      'its daemon is stopped',
      (cluster) => cluster.feed(cluster.host('n3'), { kind: 'shutdown', timeoutMs: 100 }),
    ],
    ...['n3', 'n1'].map((node): [string, (cluster: CrmCluster) => void] => [
      `the daemon of ${node} restarts`,
      (cluster) => {
        cluster.kill(node, false);
        cluster.boot(node);
      },
    ]),
  ])('is reset after a failed stop if %s', (_, disturb) => {
    const cluster = new CrmCluster(`${WATCHDOG}\n${on('db', 'n3')}`);
    cluster.faults.set('n3 stop db', 1);
    cluster.load('location away db -inf: n3', 700);
    disturb(cluster);
    expect([peakOver(cluster, 30_000), resets(cluster)]).toEqual([1, ['n3']]);
  });

  test('is reset at the request of an operator', () => {
    const cluster = new CrmCluster(WATCHDOG);
    const id = cluster.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'test' });
    cluster.run(20_000, () => cluster.answers.has(id));
    expect([cluster.answers.get(id)?.ok, resets(cluster)]).toEqual([true, ['n2']]);
  });

  test('is not reset while the others need it for quorum, and does not hold up other recovery', () => {
    const cluster = new CrmCluster(
      `${WATCHDOG}\n${on('db', 'n3')}\n${on('web', 'n1', 'op monitor interval=1s')}`,
    );
    cluster.kill('n2', true);
    cluster.run(15_000);
    cluster.faults.set('n3 stop db', 1);
    cluster.load('location away db -inf: n3');
    cluster.host('n1').active.delete('web');
    cluster.run(20_000);
    expect([resets(cluster), cluster.where('web'), cluster.where('db')]).toEqual([['n2'], ['n1'], ['n3']]);
    expect(cluster.status().fencing.history[0]?.error).toContain('would cost the cluster its quorum');
    cluster.boot('n2');
    expect([peakOver(cluster, 40_000), resets(cluster)]).toEqual([1, ['n2', 'n3']]);
  });

  test('does not report a clean stop of the cluster while its reset is due', () => {
    const cluster =
      new CrmCluster(`${WATCHDOG}\n${on('db', 'n3', FATAL)}\n${on('web', 'n3')}\norder o Mandatory: db web
${on('mail', 'n1')}\norder p Optional: db mail`);
    cluster.slow.set('n1 stop mail', 4000);
    cluster.submit({ kind: 'stopAll', origin: 'test' });
    cluster.run(200);
    cluster.host('n3').active.delete('db');
    cluster.run(30_000, () => resets(cluster).length > 0);
    expect([resets(cluster), cluster.logged('n3 node-stopped')]).toEqual([['n3'], []]);
  });

  test('is not reset if it is one of two voters', () => {
    const world = clusterWith(2, WATCHDOG, on('db', 'n2', FATAL));
    world.host('n2').active.delete('db');
    world.run(20_000);
    expect(resets(world)).toEqual([]);
  });
});
