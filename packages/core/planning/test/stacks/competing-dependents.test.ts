// @module-tag system

import { monitored, StackCluster } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const ORDERED = `${monitored('db')}\norder later Mandatory: db app\nlocation only { app batch } -inf: n2`;

describe.each([
  ['anti-colocation', `${monitored('app')}\n${monitored('batch')}\ncolocation apart -inf: batch app`],
  [
    'capacity',
    `property placement-strategy=utilization\nnode n1 utilization memory=1
${monitored('app', 'utilization memory=1 meta priority=10')}\n${monitored('batch', 'utilization memory=1')}`,
  ],
])('a resource that displaces another by %s', (_, text) => {
  const running = (cluster: StackCluster) =>
    ['db', 'app', 'batch'].filter((id) => cluster.where(id).length > 0);

  test('does not while its provider is disabled', () => {
    const cluster = new StackCluster(`${text}\n${ORDERED}`, ['n1', 'n2']);
    expect(running(cluster)).toEqual(['db', 'app']);
    cluster.load(monitored('db', 'meta target-role=Stopped'), 5000);
    expect(running(cluster)).toEqual(['batch']);
    expect(cluster.resource('app')).toMatchObject({ awaitsResource: 'db' });
    cluster.load(monitored('db', 'meta target-role=Started'), 5000);
    expect(running(cluster)).toEqual(['db', 'app']);
  });

  test('does not while the starts of its provider fail, and does after a retry has succeeded', () => {
    const cluster = new StackCluster(`${text}\n${ORDERED}`, ['n1', 'n2']);
    for (const node of ['n1', 'n2']) cluster.faults.set(`${node} start db`, 1);
    cluster.crash(cluster.where('db')[0] ?? '', 'db');
    cluster.run(5000);
    cluster.takeOperations();
    cluster.run(15_000);
    expect(running(cluster)).toEqual(['batch']);
    const operations = cluster.takeOperations();
    expect(operations).toContainEqual(expect.stringMatching(/start db/));
    expect(operations).not.toContain('n1 stop batch');
    cluster.faults.clear();
    cluster.run(30_000);
    expect(running(cluster)).toEqual(['db', 'app']);
  });
});

test('an instance is retried although its colocated dependent will then displace another service', () => {
  const cluster = new StackCluster(
    `${['db', 'app', 'batch'].map((id) => monitored(id)).join('\n')}\nclone dbs db
colocation with inf: app dbs\ncolocation apart -inf: batch app\nlocation only { dbs batch } -inf: n2`,
    ['n1', 'n2'],
  );
  const running = () => ['db', 'app', 'batch'].filter((id) => cluster.where(id).length > 0);
  cluster.faults.set('n1 start db', 1);
  cluster.crash('n1', 'db');
  cluster.run(5000);
  cluster.takeOperations();
  cluster.run(15_000);
  expect([running(), cluster.takeOperations()]).toEqual([
    ['batch'],
    expect.not.arrayContaining(['n1 stop batch']),
  ]);
  cluster.faults.clear();
  cluster.run(30_000);
  expect(running()).toEqual(['db', 'app']);
});
