// @module-tag system

import { afterAll, beforeAll, expect, test } from 'vitest';
import { pauseNode, resumeNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { NO_TOLERANCE, pause } from '../../harness/timing.ts';

let cluster: LoopbackCluster;

beforeAll(async () => {
  cluster = await startLoopbackCluster({ settings: { ...NO_TOLERANCE, detectionTimeoutMs: 2000 } });
}, 120_000);
afterAll(() => cluster?.close());

test('cluster timing gives a running cluster a tolerance and another detection timeout', async () => {
  const [n1, n2] = [cluster.machine('n1'), cluster.machine('n2')];
  expect(await n1.holdfast('cluster timing')).toBe('tolerance: none\ndetection timeout: 2s\n');
  expect(await n1.holdfast('cluster check || true')).toContain('holdfast cluster timing --tolerance 5s');
  await expect(n2.holdfast('cluster timing --tolerance 5000')).rejects.toThrow('did you mean 5000ms?');

  const changed = await n2.holdfast('cluster timing --tolerance 1min --detection-timeout 1.5s');
  expect(changed).toBe('tolerance: 1min\ndetection timeout: 1500ms\n');
  pauseNode(cluster.record, 'n3');
  await pause(3000);
  const { nodes, fencing, timing } = JSON.parse(await n1.holdfast('status --json || true'));
  resumeNode(cluster.record, 'n3');
  expect(timing).toEqual({ toleranceMs: 60_000, detectionMs: 1500, isOverridden: true });
  expect([nodes[2].state, fencing.pending, fencing.history]).toEqual(['unknown', [], []]);
}, 60_000);
