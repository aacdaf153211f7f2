import { CrmCluster } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const web = (meta = '') =>
  `primitive web ocf:test:Dummy meta resource-stickiness=1 ${meta} op monitor interval=1s`;

const SCOPES = {
  'the cluster': (_: string, on: boolean) => `property maintenance-mode=${on}`,
  'its node': (node: string, on: boolean) => `node ${node} attributes maintenance=${on}`,
  'the resource': (_: string, on: boolean) => web(`maintenance=${on}`),
  'an unmanaged resource': (_: string, on: boolean) => web(`is-managed=${!on}`),
};

test.each(Object.entries(SCOPES))(
  'a service that was moved by hand in the maintenance of %s does not run twice afterwards',
  (_, maintenance) => {
    const cluster = new CrmCluster(web());
    const [from = ''] = cluster.where('web');
    const to = from === 'n3' ? 'n2' : 'n3';
    cluster.load(maintenance(from, true));
    cluster.host(from).active.delete('web');
    cluster.host(to).active.add('web');
    cluster.run(3000);
    cluster.load(maintenance(from, false), 0);
    expect(cluster.run(30_000, () => cluster.where('web').length > 1)).toBe(false);
    expect(cluster.resource('web')).toMatchObject({ role: 'Started', nodes: cluster.where('web') });
  },
);

test('a stopped service that was started by hand on a node in maintenance is found afterwards', () => {
  const cluster = new CrmCluster(web('target-role=Stopped'));
  cluster.load('node n2 attributes maintenance=true');
  cluster.host('n2').active.add('web');
  cluster.load('node n2 attributes maintenance=false');
  expect(cluster.run(10_000, () => cluster.where('web').length === 0)).toBe(true);
});

test('a service that nobody has touched is neither stopped nor started', () => {
  const cluster = new CrmCluster(web());
  cluster.maintenance(true);
  cluster.takeOperations();
  cluster.maintenance(false);
  cluster.run(10_000);
  expect(cluster.takeOperations().filter((each) => /start|stop/.test(each))).toEqual([]);
  expect(cluster.status().failures).toEqual([]);
});

test('a failed start still counts after the new probe, and keeps its node banned', () => {
  const cluster = new CrmCluster('');
  cluster.faults.set('n1 start web', 1);
  cluster.load(`${web()}\nlocation home web 100: n1`, 5000);
  cluster.maintenance(true);
  cluster.maintenance(false);
  cluster.run(5000);
  expect(cluster.status().failures).toMatchObject([{ node: 'n1', operation: 'start', failCount: 1_000_000 }]);
  expect(cluster.where('web')).toEqual(['n2']);
});
