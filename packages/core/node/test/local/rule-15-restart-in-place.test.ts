import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const MONITOR = 'op monitor interval=1s';

/** Returns a pair in which n1 runs everything, and cannot fence n2. */
function pair(more = '', app = ''): CrmCluster {
  const cluster = new CrmCluster(
    [
      FENCING,
      ...['disk', 'ip', 'mail'].map((id) => service(id, MONITOR)),
      service('app', `${MONITOR} ${app}`),
      'group site disk app ip',
      'order disk-first Mandatory: disk mail',
      'location home { site mail } 100: n1',
      more,
    ].join('\n'),
    ['n1', 'n2'],
  );
  cluster.fenceWorks = false;
  cluster.takeOperations();
  return cluster;
}

function crashWithoutQuorum(cluster: CrmCluster, id = 'app'): string[] {
  cluster.isolate('n2');
  cluster.run(10_000);
  cluster.host('n1').active.delete(id);
  cluster.run(1500);
  return cluster.takeOperations();
}

test('a node without quorum restarts a crashed instance with its dependents, and nothing else', () => {
  const cluster = pair();
  expect(crashWithoutQuorum(cluster)).toEqual(['n1 stop ip', 'n1 stop app', 'n1 start app', 'n1 start ip']);
  cluster.cuts.clear();
  cluster.run(20_000);
  expect(cluster.takeOperations()).toEqual([]);
  expect(cluster.resource('app')).toMatchObject({ role: 'Started', nodes: ['n1'], failed: false });
  expect(cluster.status().failures).toMatchObject([{ resource: 'app', failCount: 1 }]);
});

test('an order makes a dependent too', () => {
  const started = crashWithoutQuorum(pair(), 'disk').filter((each) => each.includes('start'));
  expect([started[0], started.length]).toEqual(['n1 start disk', 4]);
});

test.each([
  ['on-fail=block', '', 'on-fail=block'],
  ['an unmanaged resource', '', 'meta is-managed=false'],
  ['no-quorum-policy=stop', 'property no-quorum-policy=stop', ''],
])('nothing is restarted with %s', (_name, more, app) => {
  expect(crashWithoutQuorum(pair(more, app)).filter((each) => each.includes('start'))).toEqual([]);
});

test('a failed start is repeated with growing pauses, and the instance is never released', () => {
  const cluster = pair('', 'meta migration-threshold=1');
  cluster.faults.set('n1 start app', 1);
  crashWithoutQuorum(cluster);
  cluster.run(60_000);
  expect(cluster.takeOperations().filter((each) => each === 'n1 start app').length).toBeLessThan(8);
  cluster.faults.clear();
  cluster.run(70_000);
  expect(['app', 'ip'].map((id) => cluster.where(id))).toEqual([['n1'], ['n1']]);
});

test('an instance that was reported as stopped is not restarted, although the log still assigns it', () => {
  const cluster = pair();
  // The lease still holds when the monitor ends, so this node cannot know whether its report has arrived.
  cluster.onRun = (_host, { resource }) => {
    if (resource === 'mail') cluster.isolate('n2');
  };
  cluster.host('n1').active.delete('mail');
  cluster.run(30_000);
  expect([cluster.leader()?.name, cluster.where('mail')]).toEqual([undefined, []]);
});

test.each([0, 150, 300, 450, 600])(
  'a leader that returns %i ms into a restart can move the group',
  (afterMs) => {
    const cluster = pair();
    for (const id of ['app', 'ip'])
      for (const operation of ['stop', 'start']) cluster.slow.set(`n1 ${operation} ${id}`, 700);
    cluster.onActive = (id) => expect(cluster.where(id).length).toBeLessThan(2);
    crashWithoutQuorum(cluster);
    cluster.run(afterMs);
    cluster.cuts.clear();
    cluster.load('location away site -inf: n1', 20_000);
    expect(['disk', 'app', 'ip'].map((id) => cluster.where(id))).toEqual([['n2'], ['n2'], ['n2']]);
  },
);
