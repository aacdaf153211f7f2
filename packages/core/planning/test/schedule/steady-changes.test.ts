// @module-tag system

import { monitored, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const spare = (count: number) => monitored('spare', `params count=${count} meta target-role=Stopped`);

/** Returns a database whose notifications take a second, and the list of those that n3 gets. */
function database(): { cluster: StackCluster; notified: string[] } {
  const cluster = new StackCluster(`${replicatedDatabase()}\n${spare(0)}`);
  for (const node of ['n1', 'n2', 'n3']) cluster.slow.set(`${node} notify db`, 1000);
  const notified: string[] = [];
  const { onRun } = cluster;
  cluster.onRun = (host, run) => {
    onRun(host, run);
    const { CRM_meta_notify_type: type, CRM_meta_notify_operation: operation } = run.attributes;
    const subject = run.attributes[`CRM_meta_notify_${operation}_uname`];
    if (host === 'n3' && run.operation === 'notify') notified.push(`${type}-${operation} ${subject}`);
  };
  return { cluster, notified };
}

const cleanUp = (cluster: StackCluster) =>
  cluster.submit({ kind: 'cleanup', resource: 'spare', origin: 'test' });
const primaryOn = (node: string) => `location primary dbs role=Promoted 1000: ${node}`;

describe('a notification', () => {
  test('is not sent again for the same plan, however often that is aborted', () => {
    const { cluster, notified } = database();
    cluster.load(primaryOn('n2'), 0);
    for (let count = 0; count < 40; count++) {
      cleanUp(cluster);
      cluster.run(200);
    }
    expect(cluster.primaries('db')).toEqual(['n2']);
    expect(notified).toEqual(['pre-demote n1', 'post-demote n1', 'pre-promote n2', 'post-promote n2']);
  });

  test('is sent again if the plan has changed, and does not commit the cluster to its action', () => {
    const { cluster, notified } = database();
    cluster.load(primaryOn('n2'), 0);
    for (const [announced, next] of [
      ['n2', 'n3'],
      ['n3', 'n2'],
    ] as const) {
      cluster.run(10_000, () => notified.at(-1) === `pre-promote ${announced}`);
      cluster.load(primaryOn(next), 0);
    }
    cluster.run(6000);
    expect(notified.slice(2)).toEqual([
      'pre-promote n2',
      'pre-promote n3',
      'pre-promote n2',
      'post-promote n2',
    ]);
    expect(cluster.takeOperations().filter((each) => each.includes(' promote '))).toEqual(['n2 promote db']);
  });

  test('precedes every attempt of its action', () => {
    const { cluster, notified } = database();
    cluster.load('property start-failure-is-fatal=false');
    cluster.faults.set('n2 start db', 1);
    cluster.crash('n2', 'db');
    const starts = () => cluster.trail.filter((each) => each.endsWith('n2 start db')).length;
    cluster.run(30_000, () => starts() === 3);
    expect(notified.filter((each) => each === 'pre-start n2')).toHaveLength(3);
  });

  test('of a fenced primary is delivered once, and the failover ends', () => {
    const { cluster, notified } = database();
    cluster.load(primaryOn('n2'), 6000);
    notified.length = 0;
    cluster.kill('n2', true);
    for (let count = 0; count < 80 && !notified.includes('post-promote n1'); count++) {
      cleanUp(cluster);
      cluster.run(250);
    }
    const ofLoss = ['pre-demote n2', 'post-demote n2', 'pre-stop n2', 'post-stop n2'];
    expect(notified.slice(0, 4)).toEqual(ofLoss);
    expect(new Set(notified.slice(4))).toEqual(new Set(['pre-promote n1', 'post-promote n1']));
  });
});

describe('during the slow start of a group', () => {
  function starting(more = ''): StackCluster {
    const group = `${monitored('disk')}\n${monitored('web')}\ngroup site disk web`;
    const places = 'location site-home site 100: n2\nlocation mail-home mail 100: n2';
    const cluster = new StackCluster(
      `${group} meta target-role=Stopped\n${monitored('mail')}\n${spare(0)}\n${places}\n${more}`,
    );
    cluster.slow.set('n2 start disk', 3000);
    cluster.load(group, 500);
    return cluster;
  }

  test.each([
    ['an edit of another resource', '', spare(1), false],
    ['a constraint on another resource', '', 'location spare-home spare 5: n1', false],
    ['an edit of a member', '', monitored('web', 'params port=81'), true],
    ['a constraint that ties another resource to it', '', 'order spare-first Optional: spare site', true],
    ['a constraint with a pattern', '', 'location any /^s/ 5: n1', true],
    ['a new default', '', 'op_defaults timeout=30s', true],
    ['any edit, if capacities count', 'property placement-strategy=utilization', spare(1), true],
  ])('%s', (_name, more, change, isAborted) => {
    const cluster = starting(more);
    const before = cluster.logged('transition-aborted').length;
    cluster.load(change, 4000);
    expect(cluster.logged('transition-aborted').length > before).toBe(isAborted);
    expect(cluster.takeOperations()).toEqual(['n2 start web']);
  });

  test('the work that an unrelated change asks for does not wait, and the group still starts once', () => {
    const cluster = starting();
    cluster.load(monitored('mail', 'meta target-role=Stopped'), 1000);
    expect([cluster.where('mail'), cluster.where('disk')]).toEqual([[], []]);
    cluster.run(4000);
    expect(cluster.takeOperations()).toEqual(['n2 stop mail', 'n2 start web']);
  });
});
