import { monitored, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

function site(disk = ''): StackCluster {
  return new StackCluster(`${monitored('disk', disk)}\n${monitored('app')}\ngroup site disk app`, ['n1']);
}

/** Crashes the disk, edits it, and returns the number of transitions that follow the edit. */
function editAfterCrash(cluster: StackCluster, disk: string): number {
  cluster.crash('n1', 'disk');
  cluster.run(1500);
  const before = cluster.logged('transition-ended').length;
  cluster.load(monitored('disk', disk), 1000);
  return cluster.logged('transition-ended').length - before;
}

describe('the edit of a resource whose monitor goes on failing causes only a few transitions', () => {
  test.each(['timeout=30s', 'params size=2'])('while its recovery must wait (%s)', (edit) => {
    const cluster = site();
    cluster.brokenAgents.add('n1 app');
    cluster.run(1500);
    expect(editAfterCrash(cluster, edit)).toBeLessThan(5);
    expect(cluster.resource('disk')?.failed).toBe(true);
    cluster.brokenAgents.clear();
    expect(cluster.run(60_000, () => cluster.where('disk').length === 1)).toBe(true);
  });

  test('with on-fail=ignore', () => {
    const cluster = site('on-fail=ignore');
    expect(editAfterCrash(cluster, 'on-fail=ignore timeout=30s')).toBeLessThan(5);
    expect(cluster.takeOperations()).toEqual([]);
  });
});

describe('an edit during a recovery', () => {
  test('lets a group start again that the failure has stopped', () => {
    const members = `${monitored('disk', 'on-fail=stop')}\n${monitored('app')}\n${monitored('web')}`;
    const cluster = new StackCluster(`${members}\ngroup site disk app web`, ['n1']);
    cluster.slow.set('n1 stop web', 3000).set('n1 stop app', 1000);
    cluster.crash('n1', 'disk');
    cluster.run(1500);
    cluster.slow.set('n1 monitor disk', 15_000);
    cluster.load(monitored('disk', 'on-fail=stop params size=2'), 5000);
    cluster.slow.clear();
    expect(cluster.run(30_000, () => cluster.where('web').length === 1)).toBe(true);
  });

  test.each([1000, 2000])('waits for the slower of two failed monitors (interval %i)', (slowIntervalMs) => {
    const disk = (timeout: string) => monitored('disk', `timeout=${timeout} op monitor interval=2s depth=10`);
    const members = `${disk('20s')}\n${monitored('app')}\n${monitored('web')}`;
    const cluster = new StackCluster(`${members}\ngroup site disk app web`, ['n1']);
    const { onRun } = cluster;
    let isDamaged = true;
    const operations: string[] = [];
    cluster.onRun = (host, run) => {
      onRun(host, run);
      if (run.operation !== 'monitor') operations.push(`${run.operation} ${run.resource}`);
      if (run.resource !== 'disk') return;
      isDamaged &&= run.operation !== 'stop';
      cluster.faults.delete('n1 monitor disk');
      cluster.slow.delete('n1 monitor disk');
      if (!isDamaged) return;
      if (!operations.includes('stop app')) cluster.faults.set('n1 monitor disk', 1);
      else if (run.intervalMs === slowIntervalMs) cluster.slow.set('n1 monitor disk', 15_000);
    };
    cluster.slow.set('n1 stop web', 6000).set('n1 stop app', 2000);
    cluster.run(4000);
    cluster.load(disk('30s'), 15_000);
    expect(operations).toEqual(['stop web', 'stop app', 'stop disk', 'start disk', 'start app', 'start web']);
  });

  test.each(['stop address', 'demote db'])(
    'does not end that of a primary after its demotion (%s)',
    (slow) => {
      const cluster = new StackCluster(replicatedDatabase('notify=false'), ['n1']);
      const { onRun } = cluster;
      const operations: string[] = [];
      cluster.onRun = (host, run) => {
        onRun(host, run);
        if (run.resource === 'db' && run.operation !== 'monitor') operations.push(run.operation);
      };
      cluster.slow.set(`n1 ${slow}`, 3000);
      cluster.crash('n1', 'db');
      cluster.run(1500);
      cluster.slow.set('n1 monitor db', 4000);
      cluster.load(monitored('db', 'op monitor interval=900ms role=Promoted timeout=30s'), 30_000);
      expect(operations).toEqual(['demote', 'stop', 'start', 'promote']);
    },
  );
});
