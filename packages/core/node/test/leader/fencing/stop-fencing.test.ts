// @module-tag system

import { CrmCluster, FENCING, NODES } from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const WEB = 'primitive web ocf:test:Dummy op monitor interval=1s';
const app = (node: string, rest = '') =>
  `primitive app ocf:test:Dummy op monitor interval=1s ${rest}\nlocation near app 100: ${node}`;

/** Returns a cluster whose hosts boot again after a fencing, and in which `app` then fails and cannot be stopped. */
function afterBadUpdate(text: string, nodes = NODES): CrmCluster {
  const cluster = new CrmCluster(`${FENCING}\n${WEB}\n${text}`, nodes);
  cluster.rebootMs = 3000;
  for (const node of nodes)
    for (const operation of ['monitor', 'stop']) cluster.faults.set(`${node} ${operation} app`, 1);
  cluster.run(20_000);
  return cluster;
}

const fenced = ({ fenceRuns }: CrmCluster) => fenceRuns.map((line) => line.slice(-2));
const warned = (cluster: CrmCluster) =>
  warningsOf(cluster.status()).flatMap(({ code, text }) => (code === 'STOP_FENCING_USED' ? text : []));
const cleanUp = (cluster: CrmCluster, node?: string) => {
  cluster.submit({ kind: 'cleanup', resource: 'app', ...(node && { node }), origin: 'test' });
  cluster.run(5000);
};

describe('a resource that cannot be stopped on any node', () => {
  test.each([
    ['a follower', app('n3'), NODES],
    ['the leader', app('n1'), NODES],
    ['the leader of a pair', app('n1'), ['n1', 'n2']],
    ['every node', 'primitive app ocf:test:Dummy op monitor interval=1s\nclone apps app', NODES],
  ])('costs one node if it runs on %s, and is then blocked', (_, text, nodes) => {
    const cluster = afterBadUpdate(text, nodes);
    expect(fenced(cluster)).toHaveLength(1);
    expect(cluster.resource('app')).toMatchObject({ blocked: true });
    expect(cluster.where('web')).toHaveLength(1);
    expect(warned(cluster)).toEqual([
      expect.stringContaining(`has caused the fencing of ${fenced(cluster)}.`),
    ]);
  });

  test('stays blocked when every daemon has restarted from a snapshot', () => {
    const cluster = afterBadUpdate(app('n3'));
    cluster.restartFromSnapshot(NODES);
    expect(fenced(cluster)).toEqual(['n3']);
  });

  test('runs again after a repair and a cleanup, which fences nobody, and may then cost another node', () => {
    const cluster = afterBadUpdate(app('n3'));
    cluster.faults.clear();
    cleanUp(cluster);
    expect([fenced(cluster), warned(cluster), cluster.where('app')]).toEqual([['n3'], [], ['n3']]);
    cluster.faults.set('n3 stop app', 1);
    cluster.load('location near app 100: n2', 10_000);
    expect([fenced(cluster), cluster.where('app')]).toEqual([['n3', 'n3'], ['n2']]);
  });

  test('gets its node not fenced by a cleanup of another node', () => {
    const cluster = afterBadUpdate(app('n3'));
    cleanUp(cluster, 'n3');
    expect(fenced(cluster)).toEqual(['n3']);
  });

  test('does not keep the failed stop of another resource from being fenced', () => {
    const cluster = afterBadUpdate(`${app('n3')}\nlocation home web 100: n3`);
    cluster.faults.set('n3 stop web', 1);
    cluster.load('location home web 100: n2', 10_000);
    expect([fenced(cluster), cluster.where('web')]).toEqual([['n3', 'n3'], ['n2']]);
  });

  test.each([
    ['on its stop', app('n3', 'op stop on-fail=fence')],
    ['in the defaults', `${app('n3')}\nop_defaults on-fail=fence`],
  ])('costs further nodes with on-fail=fence %s', (_, text) => {
    expect(fenced(afterBadUpdate(text)).length).toBeGreaterThan(1);
  });
});
