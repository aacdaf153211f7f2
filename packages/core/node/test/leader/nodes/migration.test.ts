import { FLOOR_LEVEL } from '@holdfast/cluster-state';
import { CrmCluster, FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { FEATURE_LEVEL } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

/** Returns a cluster whose log is below the floor, and whose daemons are running. */
function belowFloor(): CrmCluster {
  return new CrmCluster(`${FENCING}\n${service('web')}`, NODES, FLOOR_LEVEL - 1);
}

/** Ends all daemons as a power loss does, and starts this version on some of the nodes. */
function upgraded(names: readonly string[]): CrmCluster {
  const cluster = belowFloor();
  for (const name of NODES) cluster.kill(name, true);
  cluster.featureLevels.clear();
  cluster.takeOperations();
  for (const name of names) cluster.boot(name);
  cluster.run(60_000);
  return cluster;
}

const levelOf = (cluster: CrmCluster) => cluster.leader()?.node?.inspect().featureLevel;

function answer(cluster: CrmCluster, request: Parameters<CrmCluster['request']>[1]): string | undefined {
  const id = cluster.request('n1', request);
  cluster.run(3000);
  const response = cluster.answers.get(id);
  return response?.ok ? 'ok' : response?.error.code;
}

describe('a store from below the floor', () => {
  test('is migrated when every node runs this version', () => {
    const cluster = upgraded(NODES);
    expect([levelOf(cluster), cluster.where('web').length]).toEqual([FEATURE_LEVEL, 1]);
  });

  test('runs no agent and takes no change while a node is missing, and says so', () => {
    const cluster = upgraded(['n1', 'n2']);
    expect([levelOf(cluster), cluster.takeOperations()]).toEqual([FLOOR_LEVEL - 1, []]);
    expect(cluster.status().waits).toMatchObject([{ name: 'migration', node: 'n3' }]);
    expect(cluster.status().warningDetails).toContainEqual(
      expect.objectContaining({ code: 'MIGRATION_PENDING', level: 'critical', nodes: ['n3'] }),
    );
    expect(answer(cluster, { kind: 'change', change: { operations: [] }, origin: 'ann' })).toBe(
      'MIGRATION_PENDING',
    );
    cluster.boot('n3');
    cluster.run(15_000);
    expect([levelOf(cluster), cluster.where('web').length]).toEqual([FEATURE_LEVEL, 1]);
  });

  test('is migrated without a node once that is confirmed to be off and removed', () => {
    const cluster = upgraded(['n1', 'n2']);
    expect(answer(cluster, { kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'gone' })).toBe(
      'ok',
    );
    expect(cluster.where('web')).toEqual([]);
    expect(answer(cluster, { kind: 'removeMember', node: 'n3', origin: 'ann' })).toBe('ok');
    cluster.run(15_000);
    expect([levelOf(cluster), cluster.where('web').length]).toEqual([FEATURE_LEVEL, 1]);
  });

  test('is not migrated beside an older daemon that returns', () => {
    const cluster = upgraded(['n1', 'n2']);
    cluster.featureLevels.set('n3', FLOOR_LEVEL - 1);
    cluster.boot('n3');
    cluster.run(30_000);
    expect([levelOf(cluster), cluster.takeOperations()]).toEqual([FLOOR_LEVEL - 1, []]);
  });

  test.each(NODES)(
    'ends the daemon of %s if it is upgraded while the others run, and lets it go back',
    (name) => {
      const cluster = belowFloor();
      cluster.kill(name, false);
      cluster.featureLevels.delete(name);
      cluster.boot(name);
      cluster.run(30_000);
      expect(cluster.host(name).exit).toMatchObject({ reason: 'CLUSTER_TOO_OLD' });
      cluster.featureLevels.set(name, FLOOR_LEVEL - 1);
      cluster.boot(name);
      cluster.run(30_000);
      expect(cluster.host(name).node?.inspect().featureLevel).toBe(FLOOR_LEVEL - 1);
    },
  );
});
