import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const MONITOR = 'op monitor interval=1s';
function pair(...lines: string[]): CrmCluster {
  const cluster = new CrmCluster([FENCING, ...lines].join('\n'), ['n1', 'n2']);
  cluster.fenceWorks = false;
  cluster.takeOperations();
  return cluster;
}
const site = (fs = MONITOR, db = MONITOR, ...more: string[]) =>
  pair(service('fs', fs), service('db', db), 'group site fs db', 'location home site 100: n1', ...more);
function lose(cluster: CrmCluster, ...ids: string[]): void {
  cluster.isolate('n2');
  cluster.run(10_000);
  for (const id of ids) cluster.host('n1').active.delete(id);
}
const starts = (cluster: CrmCluster) => cluster.takeOperations().filter((each) => each.includes(' start '));
const shown = (cluster: CrmCluster, id: string) =>
  `${id}: really on [${cluster.where(id)}], shown ${cluster.resource(id)?.role} on [${cluster.resource(id)?.nodes}] failed=${cluster.resource(id)?.failed}`;

test('a dependent does not start while its dependency cannot', () => {
  const cluster = site();
  cluster.faults.set('n1 start fs', 1);
  lose(cluster, 'fs');
  cluster.run(20_000);
  expect(starts(cluster)).not.toContain('n1 start db');
});

test.each(['block', 'stop', 'fence'])(
  'nothing starts above a dependency that failed with on-fail=%s',
  (onFail) => {
    const cluster = site(`${MONITOR} on-fail=${onFail}`);
    lose(cluster, 'fs', 'db');
    cluster.run(10_000);
    expect(starts(cluster)).toEqual([]);
  },
);

test('nothing starts above a dependency that was reported as stopped', () => {
  const cluster = site();
  cluster.onRun = (_host, { resource }) => {
    if (resource === 'fs') cluster.isolate('n2');
  };
  cluster.host('n1').active.delete('fs');
  cluster.run(15_000);
  cluster.takeOperations();
  expect(cluster.where('fs')).toEqual([]);
  cluster.host('n1').active.delete('db');
  cluster.run(10_000);
  expect(starts(cluster)).toEqual([]);
});

test('nothing starts above a dependency on the lost node', () => {
  const cluster = pair(
    service('fs', MONITOR),
    service('db', MONITOR),
    'order o Mandatory: fs db',
    'location a fs inf: n2',
    'location b db 100: n1',
  );
  lose(cluster, 'db');
  cluster.run(10_000);
  expect(starts(cluster)).toEqual([]);
});

test.each(['', 'op monitor interval=120s'])(
  'a dependent whose start fails is not shown as running (%s)',
  (db) => {
    const cluster = site(MONITOR, db);
    cluster.faults.set('n1 start db', 1);
    lose(cluster, 'fs');
    cluster.run(3000);
    cluster.faults.clear();
    cluster.host('n1').active.delete('db');
    cluster.cuts.clear();
    cluster.run(40_000);
    expect(cluster.where('db'), `${shown(cluster, 'db')} ${cluster.takeOperations()}`).toHaveLength(1);
  },
);

test('a failed stop is recorded, and on-fail=block holds', () => {
  const cluster = site(MONITOR, `${MONITOR} op stop interval=0 timeout=20s on-fail=block`);
  cluster.faults.set('n1 stop db', 1);
  lose(cluster, 'db');
  cluster.run(20_000);
  expect(cluster.takeOperations().filter((each) => each === 'n1 stop db')).toHaveLength(1);
});

test('maintenance that begins during a restart leaves no false status', () => {
  const cluster = site(MONITOR, '');
  cluster.slow.set('n1 start fs', 12_000);
  lose(cluster, 'fs');
  cluster.run(2000);
  cluster.cuts.clear();
  cluster.load('property maintenance-mode=true', 20_000);
  cluster.slow.clear();
  cluster.load('property maintenance-mode=false', 20_000);
  expect(cluster.where('db'), `${shown(cluster, 'db')} ${cluster.takeOperations()}`).toHaveLength(1);
});

test('a clone instance is restarted', () => {
  const cluster = pair(service('web', MONITOR), 'clone webs web');
  lose(cluster, 'web');
  cluster.run(10_000);
  expect(starts(cluster)).toEqual(['n1 start web']);
});

test('the dependent does not end up running alone', () => {
  const cluster = site();
  cluster.faults.set('n1 start fs', 1);
  lose(cluster, 'fs');
  cluster.run(25_000);
  expect([cluster.where('fs'), cluster.where('db')], `${cluster.takeOperations()}`).toEqual([[], []]);
});

test('a restart of the daemon with quorum does not end later restarts', () => {
  const cluster = site();
  cluster.fenceWorks = true;
  cluster.kill('n1', false);
  cluster.boot('n1');
  cluster.run(15_000);
  expect(cluster.where('db')).toEqual(['n1']);
  const before = cluster.takeOperations();
  cluster.fenceWorks = false;
  lose(cluster, 'db');
  cluster.run(5000);
  expect(starts(cluster), `${before}`).toEqual(['n1 start db']);
});

test('a dependent without a monitor runs again after one failed start', () => {
  const cluster = site(MONITOR, '');
  cluster.faults.set('n1 start db', 1);
  lose(cluster, 'fs');
  cluster.run(3000);
  cluster.faults.clear();
  cluster.run(100_000);
  expect(cluster.where('db'), `${cluster.takeOperations()}`).toEqual(['n1']);
});

test('no start follows a stop order that is already in the log', () => {
  const cluster = site();
  cluster.slow.set('n1 stop db', 8000);
  cluster.load(service('fs', `${MONITOR} meta target-role=Stopped`), 300);
  cluster.isolate('n2');
  cluster.run(12_000);
  cluster.host('n1').active.delete('fs');
  cluster.run(5000);
  expect(starts(cluster)).toEqual([]);
});

test('no start follows a ban that is already in the log', () => {
  const cluster = site();
  cluster.slow.set('n1 stop db', 8000);
  cluster.load('location away site -inf: n1', 300);
  cluster.isolate('n2');
  cluster.run(12_000);
  cluster.host('n1').active.delete('fs');
  cluster.run(5000);
  expect(starts(cluster)).toEqual([]);
});
