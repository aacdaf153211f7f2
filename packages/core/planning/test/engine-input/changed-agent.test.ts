import { CrmCluster, FENCING, NODES } from '@holdfast/in-memory-cluster';
import { OCF } from '@holdfast/model';
import { expect, test } from 'vitest';

test('a resource starts again at once when a mistyped agent is corrected', () => {
  const cluster = new CrmCluster(`${FENCING}\nprimitive web ocf:test:Dummy op monitor interval=1s`);
  cluster.onRun = (host, { operation, type }) => {
    if (operation !== 'start') return;
    if (type === 'Dumy') cluster.faults.set(`${host} start web`, OCF.notInstalled);
    else cluster.faults.clear();
  };
  cluster.load('primitive web ocf:test:Dumy op monitor interval=1s', 5000);
  expect(
    cluster
      .status()
      .failures.map(({ node }) => node)
      .sort(),
  ).toEqual(NODES);
  expect(cluster.where('web')).toEqual([]);
  cluster.load('primitive web ocf:test:Dummy op monitor interval=1s', 2000);
  expect(cluster.where('web')).toHaveLength(1);
  expect(cluster.status().failures).toEqual([]);
});
