import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { PROMOTION_DEFERRED_EXIT_CODE } from '@holdfast/replication';
import { expect, test } from 'vitest';

/** Lets the first promotion exit with the code of a deferral. */
function deferOnce(agent: string): CrmCluster {
  const cluster = new CrmCluster(`${FENCING}\nprimitive db ${agent}\nclone dbs db meta promotable=true`);
  let promotions = 0;
  cluster.faults.set('n2 promote db', PROMOTION_DEFERRED_EXIT_CODE);
  cluster.onRun = (_host, { operation }) => {
    if (operation === 'promote' && ++promotions === 2) cluster.faults.clear();
  };
  cluster.takeOperations();
  cluster.load('node n2 attributes master-db=100', 5000);
  return cluster;
}

test('a database that defers its promotion is neither restarted nor shown as failed', () => {
  const cluster = deferOnce('ocf:holdfast:mysql');
  expect(
    cluster
      .takeOperations()
      .join()
      .match(/promote|stop|demote/g),
  ).toEqual(['promote', 'promote']);
  expect(cluster.resource('db')?.copies).toContainEqual(
    expect.objectContaining({ node: 'n2', role: 'Promoted' }),
  );
  expect(cluster.status().failures).toEqual([]);
});

test('the same exit code from another agent is a failure', () => {
  const cluster = deferOnce('ocf:heartbeat:mysql');
  expect(cluster.takeOperations().join()).toMatch(/stop/);
  expect(cluster.status().failures).toMatchObject([{ operation: 'promote', node: 'n2' }]);
});
