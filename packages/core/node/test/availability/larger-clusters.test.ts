// @module-tag system

import { FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { HoldfastError } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { AVAILABLE, FLOATING, FloatingCluster, MONITOR, PAIR, VIP, WEB } from './floating-cluster.ts';

const THREE = `${FLOATING}\nlocation second vip 50: n3`;

describe('three nodes', () => {
  test.each(NODES)('move the address to the best survivor when %s, which holds it, is lost', (lost) => {
    const cluster = new FloatingCluster(`${THREE}\nlocation top vip 500: ${lost}`, NODES);
    const best = lost === 'n1' ? 'n3' : 'n1';
    cluster.kill(lost, true);
    expect(cluster.timeUntil('vip', [best])).toBeLessThan(1100);
    cluster.run(30_000);
    expect(cluster.takeChanges()).toEqual([`${best} start vip`]);
    expect(cluster.resource('vip')).toMatchObject({ nodes: [best], managed: true });
  });

  test('do not wait for a slow fence device, while an exclusive resource does', () => {
    const cluster = new FloatingCluster(`${THREE}\n${FENCING}\n${service('db')}\nlocation d db 9: n1`, NODES);
    cluster.fenceMs = { power: 20, answer: 10_000 };
    cluster.kill('n1', true);
    cluster.run(5000);
    expect([cluster.where('vip'), cluster.where('db')]).toEqual([['n3'], []]);
    cluster.run(20_000);
    expect(cluster.where('db')).toHaveLength(1);
    expect(cluster.takeChanges().filter((line) => line.endsWith('vip'))).toEqual(['n3 start vip']);
  });

  test.each(['', 'property fencing-watchdog-timeout=5s', 'property unsafe-recovery=true'])(
    'leave the address with a holder that only lost its cluster links (%s)',
    (option) => {
      const cluster = new FloatingCluster(`${THREE}\n${option}`, NODES);
      cluster.isolate('n1');
      cluster.run(30_000);
      expect(cluster.takeChanges()).toEqual([]);
      expect(cluster.where('vip')).toEqual(['n1']);
      expect(cluster.resource('vip')?.managed).toBe(true);
    },
  );

  test('follow moves, standby, stops and a shutdown while one node is lost', () => {
    const cluster = new FloatingCluster(THREE, NODES);
    cluster.kill('n1', true);
    cluster.run(15_000);
    const after = (text: string) => {
      cluster.takeChanges();
      cluster.load(text);
      return cluster.takeChanges();
    };
    expect(after('location move vip 1000: n2')).toEqual(['n3 stop vip', 'n2 start vip']);
    expect(after('node n2 attributes standby=on').sort()).toEqual([
      'n2 stop vip',
      'n2 stop web',
      'n3 start vip',
    ]);
    expect(after('node n2 attributes standby=off')).toEqual(['n2 start web', 'n3 stop vip', 'n2 start vip']);
    cluster.slow.set('n2 stop vip', 3000);
    cluster.stopDaemon('n2');
    expect([cluster.where('vip'), cluster.where('web')]).toEqual([['n3'], ['n3']]);
    expect(cluster.logged('overlap')).toEqual([]);
  });

  test('do not count a resource as stopped that a lost node may have taken over', () => {
    const cluster = new FloatingCluster(THREE, NODES);
    cluster.isolate('n2');
    cluster.run(15_000);
    expect(cluster.resource('vip')).toMatchObject({ nodes: ['n1'], mayRunOn: ['n2'] });
  });

  test('stop a deleted and start a renamed resource while one node is lost', () => {
    const cluster = new FloatingCluster(`${service('a', AVAILABLE)}\nlocation la a 9: n2`, NODES);
    cluster.kill('n1', true);
    cluster.run(15_000);
    cluster.edit((draft) => draft.rename('a', 'b'), 5000);
    expect([cluster.where('a'), cluster.where('b')]).toEqual([[], ['n2']]);
  });

  test('wait for the slow probe of a holder whose daemon has restarted', () => {
    const cluster = new FloatingCluster(`${FLOATING}\nlocation top vip 500: n2`, NODES);
    cluster.slow.set('n2 monitor vip', 8000);
    cluster.kill('n2', false);
    cluster.boot('n2');
    cluster.run(20_000);
    expect(cluster.takeChanges()).toEqual([]);
  });

  test('change nothing when they only elect a new leader', () => {
    const cluster = new FloatingCluster(`${FLOATING}\nlocation top vip 500: n2`, NODES);
    expect(cluster.leader()?.name).toBe('n1');
    cluster.kill('n1', false);
    cluster.run(1500);
    cluster.boot('n1');
    cluster.run(20_000);
    expect(cluster.takeChanges()).toEqual([]);
  });
});

test('two nodes of five choose one holder without quorum', () => {
  const cluster = new FloatingCluster(`${FLOATING}\nlocation second vip 50: n5`, [...NODES, 'n4', 'n5']);
  for (const name of NODES) cluster.kill(name, true);
  cluster.run(30_000);
  expect(cluster.takeChanges()).toEqual(['n5 start vip']);
});

test('two addresses in front of one clone stay on their own nodes, and fail over separately', () => {
  const second = `primitive vip2 ocf:heartbeat:IPaddr2 params ip=192.0.2.11 ${MONITOR} ${AVAILABLE}
colocation with2 inf: vip2 webs
location second vip2 100: n2`;
  const cluster = new FloatingCluster(`${FLOATING}\n${second}`, PAIR);
  cluster.cut('n1', 'n2');
  cluster.run(10_000);
  expect(cluster.takeChanges()).toEqual([]);
  cluster.partition('n1');
  cluster.run(10_000);
  cluster.heal();
  cluster.run(10_000);
  expect([cluster.where('vip'), cluster.where('vip2')]).toEqual([['n1'], ['n2']]);
  expect(cluster.takeChanges()).toHaveLength(4);
});

test('a hundred addresses fail over together', () => {
  const ids = Array.from({ length: 100 }, (_, at) => `a${at}`);
  const lines = ids.map((id, at) => `primitive ${id} ocf:holdfast:vip params ip=192.0.2.${at} ${AVAILABLE}`);
  const cluster = new FloatingCluster(lines.join('\n'));
  cluster.kill('n1', true);
  cluster.run(1300);
  expect(ids.filter((id) => cluster.where(id).join() !== 'n2')).toEqual([]);
});

describe('a node that learns that it no longer belongs to the cluster', () => {
  test('stops what it runs without a leader, and exits only then', () => {
    const cluster = new FloatingCluster(THREE, NODES);
    cluster.isolate('n1');
    cluster.run(10_000);
    cluster.slow.set('n1 stop vip', 3000);
    cluster.feed(cluster.host('n1'), { kind: 'excluded', error: new HoldfastError('MEMBER_REPLACED', {}) });
    cluster.run(2000);
    expect(cluster.host('n1').exit).toBeFalsy();
    expect(cluster.run(5000, () => cluster.host('n1').exit?.clean === false)).toBe(true);
    expect([...cluster.host('n1').active.keys()]).toEqual([]);
  });
});

describe('a crash loop while a node is unaccounted for', () => {
  function crashTwice(text: string, service: string): FloatingCluster {
    const cluster = new FloatingCluster(text, NODES);
    cluster.kill('n3', true);
    cluster.run(8000);
    crash(cluster, 'n1', service);
    expect(cluster.where('vip')).toEqual(['n1']);
    crash(cluster, 'n1', service);
    return cluster;
  }

  function crash(cluster: FloatingCluster, node: string, service: string): void {
    // An address that is merely deleted is put back without a failure.
    cluster.faults.set(`${node} monitor ${service}`, 1);
    cluster.run(2000, () => !cluster.where(service).includes(node));
    cluster.faults.delete(`${node} monitor ${service}`);
    cluster.run(3000);
  }

  const GROUP = `${VIP}\n${WEB}\ngroup site vip web ${AVAILABLE}\nlocation first site 100: n1`;
  test.each([
    ['the address', FLOATING, 'vip'],
    ['a member of its group', GROUP, 'web'],
    ['the clone instance beside it', FLOATING, 'web'],
  ])('of %s moves the address for good', (_, text, service) => {
    const cluster = crashTwice(text, service);
    expect(cluster.where('vip')).toEqual(['n2']);
    cluster.takeChanges();
    cluster.run(10_000);
    expect(cluster.takeChanges()).toEqual([]);
  });

  test('on every node leaves the address running', () => {
    const cluster = crashTwice(FLOATING, 'vip');
    for (let round = 0; round < 3; round++) {
      crash(cluster, cluster.where('vip')[0] ?? '', 'vip');
      expect(cluster.where('vip')).toHaveLength(1);
    }
  });

  test('moves nothing that has a migration-threshold', () => {
    const cluster = crashTwice(`${FLOATING}\nrsc_defaults migration-threshold=5`, 'vip');
    expect(cluster.where('vip')).toEqual(['n1']);
  });
});
