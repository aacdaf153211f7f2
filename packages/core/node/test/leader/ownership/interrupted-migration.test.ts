import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

/** Returns a cluster in which a guest has just started to migrate from n3 to n2. The leader is n1. */
function migrating(durationMs: number): { cluster: CrmCluster; calls: string[] } {
  const cluster = new CrmCluster(
    `${FENCING}\n${service('vm', 'meta allow-migrate=true')}\nlocation place vm 100: n3`,
  );
  const calls: string[] = [];
  cluster.onRun = (host, { operation, resource }) => {
    if (resource === 'vm' && !/monitor|meta-data/.test(operation)) calls.push(`${operation}@${host}`);
  };
  cluster.slow.set('n3 migrate_to vm', durationMs);
  cluster.load('location place vm 100: n2', 300);
  return { cluster, calls };
}

describe('when the source of a live migration dies', () => {
  test.each([
    ['a partially migrated guest that a probe finds', true],
    ['no guest that a probe finds', false],
  ])('the target, with %s, is stopped after the fencing and before the start', (_what, isFound) => {
    const { cluster, calls } = migrating(60_000);
    if (isFound) cluster.host('n2').active.add('vm');
    cluster.fenceMs = { power: 3000, answer: 0 };
    cluster.kill('n3', true);
    cluster.run(3000);
    expect(calls).toEqual(['migrate_to@n3']);
    expect(cluster.resource('vm')).toMatchObject({ failed: true });
    cluster.run(6000);
    expect(calls).toEqual(['migrate_to@n3', 'stop@n2', 'start@n2']);
    expect(cluster.resource('vm')).toMatchObject({ role: 'Started', nodes: ['n2'], failed: false });
    expect(cluster.logged('start-refused')).toEqual([]);
  });

  test("a new leader also stops the target, even if the target's daemon was restarted", () => {
    const { cluster, calls } = migrating(60_000);
    cluster.host('n2').active.add('vm');
    cluster.kill('n3', true);
    for (const name of ['n1', 'n2']) cluster.kill(name, false);
    for (const name of ['n1', 'n2']) cluster.boot(name);
    cluster.run(40_000);
    expect(calls).toEqual(['migrate_to@n3', 'stop@n2', 'start@n2']);
  });

  test('the target is stopped even if the source reboots before it is declared lost', () => {
    const { cluster, calls } = migrating(60_000);
    cluster.kill('n3', true);
    cluster.boot('n3');
    cluster.run(8000);
    expect(calls).toEqual(['migrate_to@n3', 'stop@n2', 'start@n2']);
  });

  test('the guest starts on a third node only after the stop on the target', () => {
    const { cluster, calls } = migrating(60_000);
    cluster.host('n2').active.add('vm');
    cluster.kill('n3', true);
    cluster.load('location place vm 100: n1', 8000);
    expect(calls).toEqual(['migrate_to@n3', 'stop@n2', 'start@n1']);
  });

  test('a guest that has already finished migrating is left running', () => {
    const { cluster, calls } = migrating(500);
    cluster.run(2000);
    cluster.kill('n2', false);
    cluster.boot('n2');
    cluster.run(3000);
    cluster.kill('n3', true);
    cluster.run(8000);
    expect(calls).toEqual(['migrate_to@n3', 'migrate_from@n2', 'stop@n3']);
  });
});

test("a restart of the source's daemon during a migration does not force a stop and start of the guest", () => {
  const { cluster, calls } = migrating(60_000);
  cluster.slow.clear();
  cluster.kill('n3', false);
  cluster.boot('n3');
  cluster.run(8000);
  expect(calls).not.toContain('start@n2');
  expect(cluster.resource('vm')).toMatchObject({ role: 'Started', nodes: ['n2'], failed: false });
});

test('a new leader completes the migration in progress without ordering it again', () => {
  const { cluster, calls } = migrating(8000);
  cluster.kill('n1', true);
  cluster.run(15_000);
  expect(calls).toEqual(['migrate_to@n3', 'migrate_from@n2', 'stop@n3']);
  expect(cluster.status().failures).toEqual([]);
});

test('no instance is reported as started between migrate_to and migrate_from', () => {
  const { cluster } = migrating(500);
  cluster.slow.set('n2 migrate_from vm', 2000);
  cluster.run(1000);
  expect(new Set(cluster.resource('vm')?.copies?.map(({ role }) => role))).toEqual(new Set(['Migrating']));
});

test("a failed migration is reported with the agent's exit code, even after recovery", () => {
  const cluster = new CrmCluster(
    `${FENCING}\n${service('vm', 'meta allow-migrate=true')}\nlocation place vm 100: n3`,
  );
  cluster.faults.set('n3 migrate_to vm', 1);
  cluster.load('location place vm 100: n2', 5000);
  expect(cluster.where('vm')).toHaveLength(1);
  expect(cluster.status().failures).toMatchObject([{ node: 'n3', operation: 'migrate_to', rcCode: 1 }]);
});

test('a node that leaves in maintenance with an unfinished migration is not fenced', () => {
  const { cluster } = migrating(1500);
  cluster.load('node n2 attributes maintenance=on', 300);
  cluster.feed(cluster.host('n2'), { kind: 'shutdown', timeoutMs: 60_000 });
  cluster.feed(cluster.host('n3'), { kind: 'shutdown', timeoutMs: 60_000 });
  cluster.run(10_000);
  expect([cluster.host('n2').exit?.clean, cluster.fenceRuns.filter((run) => /off|reboot/.test(run))]).toEqual(
    [true, []],
  );
});
