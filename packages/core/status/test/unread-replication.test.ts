// @module-tag system

import { headlineOf } from '@holdfast/health';
import { forecastLoss, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

function statusWith(agent: string) {
  const cluster = new StackCluster('');
  cluster.forecaster = forecastLoss;
  cluster.load(replicatedDatabase().replace('ocf:test:db', `ocf:heartbeat:${agent}`), 10_000);
  return cluster.status();
}

test.each(['pgsql', 'pgsqlms', 'mysql', 'mariadb'])(
  'the failover of ocf:heartbeat:%s is named as not checked',
  (agent) => {
    const status = statusWith(agent);
    expect(status.readiness).toMatchObject([{ resource: 'db', state: 'unchecked', nodes: ['n2', 'n3'] }]);
    expect(headlineOf(status)).toContain('Not checked on the other nodes: db.');
  },
);

test('a promotable clone without data is promised', () => {
  expect(headlineOf(statusWith('Stateful'))).toMatch(/can survive the failure of any 1 of 3 nodes\.$/);
});

test.each([
  ['clone web-clone web meta clone-max=1', true],
  ['clone web-clone web meta clone-max=2 globally-unique=true', true],
  ['clone web-clone web meta clone-max=2', false],
  ['clone web-clone web', false],
])('with "%s", the failover is named as not checked: %s', (clone, isNamed) => {
  const cluster = new StackCluster('');
  cluster.forecaster = forecastLoss;
  cluster.load(`primitive web ocf:test:web op monitor interval=10s\n${clone}`, 10_000);
  expect(headlineOf(cluster.status()).endsWith(' Not checked on the other nodes: web.')).toBe(isNamed);
});
