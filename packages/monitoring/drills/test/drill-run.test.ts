// @module-tag system

import type { DrillRecord } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { DrillActions } from '../src/drill-actions.ts';
import { DrillRun } from '../src/drill-run.ts';
import { FakeCluster } from './fake-cluster.ts';

const by = { user: 'alice', host: 'n1', command: 'holdfast drill web' };

const wish = { resource: 'web', kind: 'move', probe: 'monitor' } as const;
const record: Omit<DrillRecord, 'runner'> = {
  ...wish,
  id: 'web-move-1',
  by,
  source: 'n1',
  beganAtMs: 0,
  forecast: [],
  homes: [{ resource: 'web', node: 'n1' }],
  targets: ['n2'],
};

test('only one of two drills requested on different nodes in the same second starts', async () => {
  const cluster = new FakeCluster('primitive web ocf:heartbeat:Dummy');
  const actions = new DrillActions(cluster, by);
  const runOn = (runner: string) =>
    new DrillRun({
      record: { ...record, runner },
      actions,
      probe: { question: async () => true },
      kill: async () => 1,
    });
  const first = runOn('n2');
  await first.start();
  await expect(runOn('n3').start()).rejects.toThrow('drill web-move-1 is already running on n2');
  first.stop();
  expect(await first.finish()).toMatchObject({ outcome: 'stopped', differences: [] });
  expect(JSON.stringify(cluster.changes)).not.toContain('cli-ban');
  expect(cluster.configuration().configuration).toMatchObject({ options: [], constraints: [] });
});

test('a drill that is stopped while it reads the status does not disturb the service', async () => {
  const cluster = new FakeCluster('primitive web ocf:heartbeat:Dummy');
  const run = new DrillRun({
    record: { ...record, runner: 'n2' },
    actions: new DrillActions(cluster, by),
    probe: { question: async () => true },
    kill: async () => 1,
  });
  await run.start();
  const report = run.finish();
  run.stop();
  expect(await report).toMatchObject({ outcome: 'stopped' });
  expect(JSON.stringify(cluster.changes)).not.toContain('cli-ban');
});

test('a drill starts although its probes succeed only after several seconds', async () => {
  const upMs = performance.now() + 5500;
  const run = new DrillRun({
    record: { ...record, runner: 'n2' },
    actions: new DrillActions(new FakeCluster('primitive web ocf:heartbeat:Dummy'), by),
    probe: { question: async () => performance.now() > upMs },
    kill: async () => 1,
  });
  await run.start();
  run.stop();
  expect(await run.finish()).toMatchObject({ outcome: 'stopped' });
}, 30_000);
