import { NODES } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';
import { FLOATING, FloatingCluster } from './floating-cluster.ts';

/** Boots n1 from an old copy of its store, cut off from everyone, so that it starts the address beside its holder. */
function restoredHolder(): FloatingCluster {
  const cluster = new FloatingCluster(FLOATING, NODES);
  const host = cluster.host('n1');
  const [records, entries] = structuredClone([host.records, host.entries] as const);
  cluster.kill('n1', false);
  cluster.boot('n1');
  cluster.run(5000);
  cluster.kill('n1', true);
  cluster.run(3000);
  host.records.clear();
  for (const [key, value] of records) host.records.set(key, value);
  host.entries.splice(0, host.entries.length, ...entries);
  cluster.partition('n1');
  cluster.boot('n1');
  expect(cluster.run(20_000, () => cluster.where('vip').length === 2)).toBe(true);
  cluster.run(1000);
  return cluster;
}

describe('a node that learns that its store was restored', () => {
  test('stops what it runs without a leader, and exits only then', () => {
    const cluster = restoredHolder();
    const host = cluster.host('n1');
    cluster.slow.set('n1 stop vip', 3000);
    cluster.heal();
    cluster.run(2500);
    expect([host.records.has('outdated'), host.exit]).toEqual([true, undefined]);
    cluster.run(5000);
    expect([host.exit?.reason, [...host.active.keys()]]).toEqual(['STORE_OUTDATED', []]);
    expect(cluster.where('vip')).toHaveLength(1);
  });

  test('sends nothing but that notice while it stops', () => {
    const cluster = restoredHolder();
    const host = cluster.host('n1');
    cluster.slow.set('n1 stop vip', 3000);
    cluster.heal();
    cluster.run(2500, () => host.records.has('outdated'));
    const kinds = new Set<string>();
    cluster.encode = ({ name }, envelope) => {
      if (name === 'n1') for (const { kind } of envelope.parts) kinds.add(kind);
      return envelope;
    };
    cluster.run(5000);
    expect([...kinds]).toEqual(['outdated']);
  });

  test('finishes the stops at its next start, if it was killed before', () => {
    const cluster = restoredHolder();
    const host = cluster.host('n1');
    cluster.slow.set('n1 stop vip', 3000);
    cluster.heal();
    cluster.run(2500, () => host.records.has('outdated'));
    cluster.kill('n1', false);
    expect(host.active.has('vip')).toBe(true);
    cluster.boot('n1');
    cluster.run(5000);
    expect([host.exit?.reason, [...host.active.keys()]]).toEqual(['STORE_OUTDATED', []]);
  });
});
