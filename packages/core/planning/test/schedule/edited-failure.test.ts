import { monitored, StackCluster } from '@holdfast/in-memory-cluster';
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
