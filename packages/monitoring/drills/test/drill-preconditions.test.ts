import type { ResourceReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { resource, statusOf } from '../../metrics/test/cluster-fixtures.ts';
import { awaitForecast, healthProblem, permanentStops } from '../src/prepare-drill.ts';

test('instances on the node that a drill resets return with it, so they do not block the drill', () => {
  const steps = [
    { kind: 'fence', subject: 'n2', to: 'reboot', hurts: true },
    { kind: 'stop', subject: 'each', from: 'n2', hurts: true },
    { kind: 'stop', subject: 'low', from: 'n3', hurts: true },
    { kind: 'move', subject: 'web', from: 'n2', to: 'n3', hurts: false },
  ] as const;
  const lines = steps.map(({ subject }) => subject);
  const planned = { kind: 'plan', databases: new Map(), plan: { steps }, lines } as const;
  expect(permanentStops(planned, 'n2')).toEqual(['low']);
  expect(permanentStops(planned)).toEqual(['each', 'low']);
});

test('a cluster is unhealthy if a clone lacks an instance or no leader has reported the resource state yet', () => {
  const status = (changes: Partial<ResourceReport>) =>
    statusOf({ resources: [resource('web', [{}], changes)] });
  expect(healthProblem(status({}))).toBeUndefined();
  expect(healthProblem(status({ missing: [{ resource: 'web:1' }] }))).toBe('web is not healthy');
  expect(healthProblem({ ...status({}), ageMs: null, resources: [] })).toBe(
    'no leader has reported the resource status yet',
  );
});

test('a drill waits for a forecast that is still being computed', async () => {
  const { forecast: _, ...without } = statusOf({ resources: [resource('web', [{}])] });
  const reports = [without, without, { ...without, forecast: [] }, without];
  await awaitForecast({ status: async () => reports.shift()! });
  expect(reports).toHaveLength(1);
});
