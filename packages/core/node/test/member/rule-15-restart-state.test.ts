// @module-tag system

import { headlineOf } from '@holdfast/health';
import { monitored, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const pair = (...lines: string[]) => new StackCluster(lines.join('\n'), ['n1', 'n2']);
const home = (id: string, node = 'n1') => `location ${id}-home ${id} 100: ${node}`;
const site = (disk = '', app = '', ...more: string[]) =>
  pair(monitored('disk', disk), monitored('app', app), 'group site disk app', home('site'), ...more);

function alone(cluster: StackCluster): StackCluster {
  cluster.loseUnfenced('n2');
  cluster.takeOperations();
  return cluster;
}

function crash(cluster: StackCluster, ...ids: string[]): string[] {
  for (const id of ids) cluster.crash('n1', id);
  cluster.run(6000);
  return cluster.takeOperations().map((each) => each.slice('n1 '.length));
}

function headline(cluster: StackCluster): string {
  const status = cluster.host('n1').node?.status();
  return status ? headlineOf(status) : '';
}

describe('a restart in place depends on the present state', () => {
  test('it outlasts failure-timeout, and the status names the service meanwhile', () => {
    const cluster = alone(site('', 'meta failure-timeout=5s'));
    cluster.faults.set('n1 start app', 1);
    crash(cluster, 'app');
    cluster.run(14_000);
    expect(headline(cluster)).toMatch(
      /; app has failed \(it is being restarted in place, attempt \d+\), and 1 other resource is still running on it/,
    );
    cluster.faults.clear();
    cluster.run(20_000);
    expect(cluster.where('app')).toEqual(['n1']);
    expect(headline(cluster)).toContain('; 2 resources are still running on it.');
  });

  test.each([
    ['with', monitored('app', 'meta failure-timeout=5s')],
    ['without', 'primitive app ocf:test:app meta failure-timeout=5s'],
  ])(
    'a leader recovers a dependent %s a monitor that was left stopped for longer than that',
    (_name, app) => {
      const cluster = alone(pair(monitored('disk'), app, 'group site disk app', home('site')));
      cluster.faults.set('n1 start app', 1);
      crash(cluster, 'disk');
      cluster.run(14_000);
      const attempts = cluster.logged('restart-in-place').length;
      cluster.run(30_000, () => cluster.logged('restart-in-place').length > attempts);
      cluster.run(500);
      cluster.faults.clear();
      cluster.cuts.clear();
      cluster.run(10_000);
      expect(cluster.where('app')).toEqual(['n1']);
    },
  );

  test('a hard error of a provider counts only while it lasts, and the refusal is logged once and shown', () => {
    const cluster = alone(site());
    cluster.faults.set('n1 monitor disk', 6);
    cluster.run(2000);
    expect(crash(cluster, 'app')).toEqual([]);
    expect(cluster.logged('restart-refused')).toEqual([
      expect.stringContaining('disk has failed, and is not restarted in place: its monitor exits with 6'),
      expect.stringContaining('it starts after disk, which must be running on this node'),
    ]);
    expect(headline(cluster)).toContain('disk, app have failed (disk: it is not restarted in place: its');
    cluster.faults.clear();
    expect(crash(cluster)).toEqual(['stop app', 'start app']);
  });

  test('a failure with on-fail=ignore is neither repaired nor shown', () => {
    const cluster = alone(site('on-fail=ignore'));
    expect(crash(cluster, 'disk')).toEqual([]);
    expect(headline(cluster)).toContain('; 2 resources are still running on it.');
    expect(crash(cluster, 'app')).toEqual(['stop app', 'start app']);
  });

  test.each([
    ['n1', ['stop app', 'start app']],
    ['n2', []],
  ])('above a primary on %s, which a constraint has chosen', (node, operations) => {
    const cluster = pair(
      monitored('db', 'op monitor interval=900ms role=Promoted'),
      'clone dbs db meta promotable=true',
      `location primary dbs rule role=Promoted 30: #uname eq ${node}`,
      monitored('app'),
      home('app'),
      'order primary-first Mandatory: dbs:promote app:start',
    );
    expect(crash(alone(cluster), 'app')).toEqual(operations);
  });

  test('two failed providers of one dependent do not wait for each other', () => {
    const ids = ['a', 'b', 'app'];
    const cluster = alone(
      pair(...ids.flatMap((id) => [monitored(id), home(id)]), 'order both Mandatory: ( a b ) app'),
    );
    crash(cluster, 'a', 'b');
    expect(ids.map((id) => cluster.where(id).join())).toEqual(['n1', 'n1', 'n1']);
  });

  test.each([
    ['all of its providers', '( a b ) app', []],
    ['one of its providers', '[ a b ] app', ['stop app', 'start app']],
  ])('a dependent that needs %s, of which one is on the lost node', (_name, sets, operations) => {
    const places = [home('a'), home('b', 'n2'), home('app')];
    const cluster = pair(
      ...['a', 'b', 'app'].map((id) => monitored(id)),
      ...places,
      `order o Mandatory: ${sets}`,
    );
    expect(crash(alone(cluster), 'app')).toEqual(operations);
  });

  test('an asymmetrical order restarts no dependent', () => {
    const order = 'order o Mandatory: disk app symmetrical=false';
    const cluster = pair(monitored('disk'), monitored('app'), home('disk'), home('app'), order);
    expect(crash(alone(cluster), 'disk')).toEqual(['stop disk', 'start disk']);
  });

  test('a dependent that has failed with on-fail=stop is stopped first, and stays stopped', () => {
    const cluster = alone(site('', 'on-fail=stop'));
    crash(cluster, 'app');
    expect(crash(cluster, 'disk')).toEqual(['stop app', 'stop disk', 'start disk']);
  });

  test('a dependent that a failure has blocked is left alone, even if its monitor passes again', () => {
    const cluster = alone(site('', 'on-fail=block'));
    cluster.faults.set('n1 monitor app', 1);
    cluster.run(2000);
    cluster.faults.clear();
    cluster.run(2000);
    expect(crash(cluster, 'disk')).toEqual([]);
    expect(headline(cluster)).toContain('app would have to be restarted too, but a failure has blocked it');
  });
});

describe('after a failed live migration', () => {
  function failedMove(onMigration: (cluster: StackCluster) => void): StackCluster {
    const cluster = pair(monitored('vm', 'meta allow-migrate=true'), home('vm'));
    cluster.faults.set('n1 migrate_to vm', 1);
    const { onRun } = cluster;
    cluster.onRun = (host, run) => {
      onRun(host, run);
      if (run.operation === 'migrate_to') onMigration(cluster);
    };
    cluster.load('location move vm 5000: n2', 5000);
    return alone(cluster);
  }

  test('a guest that has never left is restarted', () => {
    expect(
      crash(
        failedMove(() => undefined),
        'vm',
      ),
    ).toEqual(['stop vm', 'start vm']);
  });

  test('a guest is not restarted while the target may have it', () => {
    const cluster = failedMove((each) => {
      each.fenceWorks = false;
      each.isolate('n2');
    });
    expect(crash(cluster, 'vm')).toEqual([]);
    expect(headline(cluster)).toContain('a live migration may have left it on another node');
  });
});
