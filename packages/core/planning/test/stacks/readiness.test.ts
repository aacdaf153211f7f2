// @module-tag system

import { headlineOf } from '@holdfast/health';
import { forecastLoss, monitored, StackCluster } from '@holdfast/in-memory-cluster';
import { findingsToText, type ReadinessFinding, UNREADY_ATTRIBUTE } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const unit = (id: string, rest = '') => `primitive ${id} systemd:${id} op monitor interval=1s ${rest}`;
const tied = (rest = '') => `${monitored('address')}\n${unit('app', rest)}\n${unit('web')}
group site address app web\nlocation home site 100: n1`;
const site = (rest = '') => `${tied(rest)}\nlocation second site 50: n2`;
/** Either standby may win a tie, so each has to be the one with the finding. */
const STANDBYS = [
  ['n2', 'n3'],
  ['n3', 'n2'],
];

function report(
  cluster: StackCluster,
  node: string,
  resource: string,
  state?: ReadinessFinding['state'],
): void {
  cluster.forecaster = forecastLoss;
  const value = findingsToText(state ? [{ resource, state, reason: 'it lacks /etc/key' }] : []) ?? null;
  cluster.submit({
    kind: 'attribute',
    node,
    name: UNREADY_ATTRIBUTE,
    value,
    lifetime: 'reboot',
    origin: 'test',
  });
  cluster.run(3000);
}

const warned = (cluster: StackCluster, wanted: string) =>
  (cluster.status().warningDetails ?? []).flatMap(({ code, nodes }) => (code === wanted ? nodes : []));

describe('a node that is not ready', () => {
  test.each(STANDBYS)('is named, and loses a tie in a failover (%s)', (unready, ready) => {
    const cluster = new StackCluster(tied());
    report(cluster, unready, 'web', 'unready');
    expect([warned(cluster, 'NODE_NOT_READY'), cluster.takeInterruptions()]).toEqual([[unready], []]);
    cluster.load('node n1 attributes standby=on', 4000);
    expect(cluster.where('web')).toEqual([ready]);
  });

  test('does not outweigh a preference of the operator', () => {
    const cluster = new StackCluster(`${tied()}\nlocation second site 1: n2`);
    report(cluster, 'n2', 'web', 'unready');
    cluster.load('node n1 attributes standby=on', 4000);
    expect(cluster.where('web')).toEqual(['n2']);
  });

  test('does not keep a service on a node that a rule has come to rate lower', () => {
    const cluster = new StackCluster(`${site()}\nlocation connected site rule pingd: defined pingd`);
    for (const node of ['n2', 'n3']) report(cluster, node, 'web', 'unready');
    cluster.load('node n3 attributes pingd=1000', 4000);
    expect(cluster.where('web')).toEqual(['n3']);
  });

  test.each(STANDBYS)('is skipped by what the resource is colocated with (%s)', (unready, ready) => {
    const cluster = new StackCluster(`${tied()}\n${unit('extra')}\ncolocation beside inf: extra site`);
    report(cluster, unready, 'extra', 'unready');
    cluster.load('node n1 attributes standby=on', 4000);
    expect([cluster.where('web'), cluster.where('extra')]).toEqual([[ready], [ready]]);
  });

  test('bans no other node with a configuration error', () => {
    const cluster = new StackCluster(site());
    report(cluster, 'n2', 'web', 'unready');
    cluster.faults.set('n2 start web', 6);
    cluster.load('node n1 attributes standby=on', 8000);
    expect(cluster.where('web')).toEqual(['n3']);
  });

  test('withdraws the promise of a failover if no other is left, and is tried all the same', () => {
    const cluster = new StackCluster(site());
    report(cluster, 'n2', 'web', 'unready');
    expect(headlineOf(cluster.status())).toContain('can survive');
    report(cluster, 'n3', 'app', 'unready');
    expect(headlineOf(cluster.status())).toContain(
      'A failure of n1 would leave address, app, web without a ready node',
    );
    cluster.kill('n1', true);
    cluster.run(15_000);
    expect(cluster.where('web')).toEqual(['n2']);
  });

  test('is tried after the start has failed on the ready node', () => {
    const cluster = new StackCluster(tied());
    report(cluster, 'n2', 'web', 'unready');
    cluster.faults.set('n3 start web', 1);
    cluster.load('node n1 attributes standby=on', 8000);
    expect(cluster.where('web')).toEqual(['n2']);
  });

  test('takes a resource that the operator moves there', () => {
    const cluster = new StackCluster(site());
    report(cluster, 'n2', 'web', 'unready');
    cluster.load('location moved site inf: n2', 4000);
    expect(cluster.where('web')).toEqual(['n2']);
  });

  test('keeps what runs there when a colocated resource is added', () => {
    const cluster = new StackCluster(site());
    report(cluster, 'n1', 'extra', 'unready');
    cluster.load(`${unit('extra')}\ncolocation beside inf: extra site`, 4000);
    expect([cluster.takeInterruptions(), cluster.where('extra')]).toEqual([[], ['n1']]);
  });

  test.each([
    'location never site -inf: n3',
    `${unit('base')}\nlocation never base -inf: n3\ncolocation on inf: site base`,
  ])('causes no warning if it could not take over anyway (%#)', (rest) => {
    const cluster = new StackCluster(`${site()}\n${rest}`);
    report(cluster, 'n3', 'web', 'unready');
    expect(warned(cluster, 'NODE_NOT_READY')).toEqual([]);
  });
});

describe('a node whose files differ', () => {
  test('withdraws the promise if no other is left, but for no certain reason', () => {
    const cluster = new StackCluster(site());
    report(cluster, 'n2', 'web', 'ahead');
    expect(headlineOf(cluster.status())).toContain('can survive');
    report(cluster, 'n3', 'web', 'ahead');
    expect(warned(cluster, 'FILES_DIFFER')).toEqual(['n2', 'n3']);
    expect(headlineOf(cluster.status())).toContain('A failure of n1 would leave web without a ready node');
    expect(cluster.status().forecast?.flatMap(({ stops }) => stops)).toMatchObject([{ isUncertain: true }]);
  });

  test.each(STANDBYS)('comes before one that is not ready (%s)', (unready, ahead) => {
    const cluster = new StackCluster(tied());
    report(cluster, unready, 'web', 'unready');
    report(cluster, ahead, 'web', 'ahead');
    cluster.load('node n1 attributes standby=on', 4000);
    expect(cluster.where('web')).toEqual([ahead]);
  });
});

test('a service that an upgrade has stopped moves without a failure', () => {
  const cluster = new StackCluster(site());
  report(cluster, 'n1', 'app', 'upgrading');
  expect([cluster.where('web'), cluster.status().failures]).toEqual([['n2'], []]);
});

describe('a second instance of a unit', () => {
  function withStray(prepare: (cluster: StackCluster) => unknown = () => undefined, rest = ''): StackCluster {
    const cluster = new StackCluster(site(rest));
    cluster.host('n2').active.add('app');
    prepare(cluster);
    cluster.submit({ kind: 'cleanup', resource: 'app', node: 'n2', refresh: true, origin: 'test' });
    return cluster;
  }

  test('is stopped without an interruption of the first or its dependents', () => {
    const cluster = withStray();
    cluster.run(6000);
    expect([cluster.takeInterruptions(), cluster.where('app')]).toEqual([['n2 stop app'], ['n1']]);
    expect(cluster.status().warnings.join()).toContain('app was active on more than one node');
    expect(cluster.ownershipRecords()).not.toContain('app@n2');
  });

  test('is not adopted when the active node fails meanwhile', () => {
    const cluster = withStray(({ slow }) => slow.set('n2 stop app', 2000));
    cluster.run(300);
    cluster.kill('n1', true);
    cluster.run(20_000);
    const operations = cluster
      .takeOperations()
      .filter((line) => line.startsWith('n2') && line.endsWith(' app'));
    expect([operations, cluster.where('web')]).toEqual([['n2 start app'], ['n2']]);
  });

  test('gets its node fenced if it does not stop', () => {
    const cluster = withStray(({ faults }) => faults.set('n2 stop app', 1));
    cluster.run(15_000);
    expect(cluster.fenceRuns.join()).toContain('n2');
    expect(cluster.where('app')).toEqual(['n1']);
  });

  test('follows an explicit multiple-active', () => {
    const cluster = withStray(undefined, 'meta multiple-active=stop_start');
    cluster.run(8000);
    expect(cluster.takeInterruptions()).toContain('n1 stop app');
  });
});
