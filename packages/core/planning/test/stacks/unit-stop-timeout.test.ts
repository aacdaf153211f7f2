// @module-tag system

import { StackCluster } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const UNIT = 'primitive web systemd:web';
const LEFT_TO_UNIT = 'at most 1200000';

/** Starts `web` on n1, and returns the timeouts of the stops that `change` causes. */
function stopTimeoutsOf(statements: string, change: (cluster: StackCluster) => void): unknown[] {
  const cluster = new StackCluster(`${statements}\nlocation home web 100: n1`);
  const timeouts: unknown[] = [];
  cluster.onRun = (_host, { resource, operation, timeoutMs, attributes }) => {
    const isLimit = attributes.CRM_meta_timeout_limit === String(timeoutMs);
    if (resource === 'web' && operation === 'stop')
      timeouts.push(isLimit ? `at most ${timeoutMs}` : timeoutMs);
  };
  change(cluster);
  return timeouts;
}

const standby = (cluster: StackCluster) => cluster.load('node n1 attributes standby=on', 4000);

test.each([
  [UNIT, LEFT_TO_UNIT],
  ['primitive web service:web', LEFT_TO_UNIT],
  ['primitive web lsb:web', LEFT_TO_UNIT],
  [`${UNIT} op stop timeout=20s`, 20_000],
  [`${UNIT} op stop timeout=20min`, 1_200_000],
  [`${UNIT}\nop_defaults timeout=30s`, 30_000],
  ['primitive web ocf:test:web\nprimitive other systemd:other', 20_000],
])('the stop of %j has a timeout of %s ms', (statements, timeoutMs) => {
  expect(stopTimeoutsOf(statements, standby)).toEqual([timeoutMs]);
});

test('a timeout that is configured after the start applies', () => {
  const change = (cluster: StackCluster) => {
    cluster.load(`${UNIT} op stop timeout=10min`, 2000);
    standby(cluster);
  };
  expect(stopTimeoutsOf(UNIT, change)).toEqual([600_000]);
});

test('a node that has lost its quorum also leaves the timeout to the unit', () => {
  const isolate = (cluster: StackCluster) => {
    cluster.fenceWorks = false;
    cluster.isolate('n1');
    cluster.run(60_000);
  };
  expect(stopTimeoutsOf(`${UNIT}\nproperty no-quorum-policy=stop`, isolate)).toEqual([LEFT_TO_UNIT]);
});
