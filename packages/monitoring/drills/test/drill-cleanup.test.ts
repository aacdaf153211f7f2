// @module-tag system

import { banNode, type ConfigurationDraft, preferNode } from '@holdfast/formats';
import type { DrillRecord } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { DrillActions, edited } from '../src/drill-actions.ts';
import { drillRecords, withRunning } from '../src/drill-records.ts';
import { restorePlacement } from '../src/drill-run.ts';
import { FakeCluster } from './fake-cluster.ts';

const by = { user: 'alice', host: 'n1', command: 'holdfast drill web' };
const record: DrillRecord = {
  id: 'web-move-1',
  resource: 'web',
  kind: 'move',
  probe: 'monitor',
  by,
  runner: 'n2',
  source: 'n1',
  beganAtMs: 0,
  forecast: [],
  homes: ['web', 'db'].map((resource) => ({ resource, node: 'n1' })),
  targets: ['n2'],
};

/** Returns the constraints that remain after a drill during which the configuration was changed. */
async function remainingConstraints(
  text: string,
  change: (draft: ConfigurationDraft) => void,
): Promise<string[]> {
  const cluster = new FakeCluster(text);
  const actions = new DrillActions(cluster, by);
  await actions.edit((now) => withRunning(edited(now, change), record));
  expect(await restorePlacement(actions, record)).toEqual([]);
  const { configuration } = cluster.configuration();
  expect(drillRecords(configuration).running).toBeUndefined();
  return configuration.constraints.map(({ id }) => id);
}

test('a drill whose service was deleted restores the other services and finishes', async () => {
  const text = 'primitive db ocf:heartbeat:Dummy';
  expect(await remainingConstraints(text, (draft) => banNode(draft, 'db', { node: 'n1' }))).toEqual([]);
});

test('a service that an operator moved during a drill stays on its new node', async () => {
  const text = 'primitive web ocf:heartbeat:Dummy\nprimitive db ocf:heartbeat:Dummy';
  const change = (draft: ConfigurationDraft) => {
    banNode(draft, 'web', { node: 'n1' });
    preferNode(draft, 'web', { node: 'n3' });
  };
  expect(await remainingConstraints(text, change)).toEqual(['cli-prefer-web']);
});

test('failures caused by a drill are cleared despite imprecise timestamps', async () => {
  const cluster = new FakeCluster('primitive web ocf:heartbeat:Dummy\nprimitive db ocf:heartbeat:Dummy');
  const actions = new DrillActions(cluster, by);
  const killed = { ...record, beganAtMs: 5_100 };
  await actions.edit((now) => withRunning(now, killed));
  // Failure times are rounded down to seconds, so one in the drill's first second is reported as 5000.
  cluster.failures = [
    { resource: 'web', atMs: 5_000 },
    { resource: 'db', atMs: 1_000 },
  ];
  await restorePlacement(actions, killed);
  expect(cluster.failures).toEqual([{ resource: 'db', atMs: 1_000 }]);
});

test('the promoted role returns to its node only while that node has a promotion score', async () => {
  const cluster = new FakeCluster('primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true');
  const actions = new DrillActions(cluster, by);
  const promoted: DrillRecord = { ...record, homes: [{ resource: 'dbs', node: 'n1', promoted: true }] };
  await actions.edit((now) => withRunning(now, promoted));
  const returned = restorePlacement(actions, promoted);
  const rules = () =>
    cluster
      .configuration()
      .configuration.constraints.flatMap((each) => (each.kind === 'location' ? each.rules : []));
  await expect.poll(rules).toMatchObject([
    {
      role: 'Promoted',
      expressions: [
        { value: 'n1' },
        { attribute: 'master-db', operation: 'gt', value: '0' },
        { kind: 'date' },
      ],
    },
  ]);
  cluster.instances = [{ node: 'n1', role: 'Promoted' }];
  expect(await returned).toEqual([]);
  expect(rules()).toEqual([]);
});
