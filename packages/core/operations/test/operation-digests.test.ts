import type { GraphAction } from '@holdfast/model';
import { parameterDigest } from '@holdfast/policy-engine';
import { expect, test } from 'vitest';
import { operationDigests } from '../src/operation-digests.ts';

test("operation digests cover the resource's parameters, not the attributes that the cluster adds", () => {
  const attributes = { state: '/x', CRM_meta_timeout: '20000', pcmk_external_ip: '192.0.2.1' };
  const action: GraphAction = {
    id: 1,
    kind: 'resource',
    operation: 'start',
    operationKey: 'a_start_0',
    attributes,
    downed: [],
  };
  const digests = (intervalMs: number) =>
    operationDigests(action, { operation: 'monitor', intervalMs }, undefined);
  expect(digests(0).opDigest).toBe(parameterDigest(new Map([['state', '/x']])));
  const timed = new Map([
    ['state', '/x'],
    ['CRM_meta_timeout', '20000'],
  ]);
  expect(digests(10_000).opDigest).toBe(parameterDigest(timed));
});
