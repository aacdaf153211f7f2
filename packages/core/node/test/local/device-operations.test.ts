import { expect, test } from 'vitest';
import { runDevice } from '../../../operations/src/device-operations.ts';
import type { Job, ResourceSlot } from '../../../operations/src/resource-slot.ts';
import type { NodeOutput } from '../../src/io.ts';
import type { Outbox } from '../../src/outbox.ts';

test('a fence device is monitored with its pcmk_monitor_action, timeout and retries', () => {
  const emitted: NodeOutput[] = [];
  const outbox = { emit: (output: NodeOutput) => emitted.push(output) } as unknown as Outbox;
  const slot = { history: { resource: { type: 'fence_apc' } } } as unknown as ResourceSlot;
  const attributes = {
    ip: '10.0.0.9',
    pcmk_monitor_action: 'status',
    pcmk_monitor_timeout: '90s',
    pcmk_monitor_retries: '4',
  };
  const job = { operation: 'monitor', intervalMs: 60_000, timeoutMs: 20_000, action: { attributes } };
  expect(runDevice(slot, job as unknown as Job, 7, outbox)).toBeUndefined();
  expect(emitted).toMatchObject([
    {
      kind: 'runFence',
      run: { action: 'status', timeoutMs: 90_000, attempts: 4, parameters: { ip: '10.0.0.9' } },
    },
  ]);
});
