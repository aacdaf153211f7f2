import type { ControlClient, ResourceReport, StatusReport } from '@holdfast/client';
import { expect, test, vi } from 'vitest';
import { resource, statusOf } from '../../../../monitoring/metrics/test/cluster-fixtures.ts';
import { waitForOutcome } from '../../src/status/wait-for-outcome.ts';

vi.mock('node:timers/promises', () => ({ setTimeout: async () => undefined }));
vi.mock('../../src/status/wait-for-status.ts', () => ({
  waitForStatus: async (client: ControlClient, isMet: (status: StatusReport) => boolean) => {
    if (!isMet(await client.status())) throw new Error('not reached');
  },
}));

const DOWN = { role: 'Stopped', nodes: [] } as const;

/** Returns a status in which the start of `web` has failed on some nodes. */
function statusWith(state: Partial<ResourceReport>, failedOn: readonly string[]): StatusReport {
  const failure = { resource: 'web', operation: 'start', rcCode: 1, exitReason: null, failCount: 1, atMs: 1 };
  return statusOf({
    resources: [resource('web', state.nodes?.length ? [{}] : [], state)],
    failures: failedOn.map((node) => ({ ...failure, node })),
  });
}

function wait(before: StatusReport, resources: readonly string[] = []): Promise<void> {
  const client = { status: async () => statusWith(DOWN, ['n1', 'n2']) } as unknown as ControlClient;
  return waitForOutcome(client, { before, resources, timeoutMs: 1000 });
}

test('a further failure of a resource that could not start before does not fail an unrelated request', async () => {
  await expect(wait(statusWith(DOWN, ['n1']))).resolves.toBeUndefined();
});

test('a request fails if it names that resource, or if the resource was running or untried before', async () => {
  await expect(wait(statusWith(DOWN, ['n1']), ['web'])).rejects.toThrow('not reached');
  await expect(wait(statusWith({ nodes: ['n2'] }, ['n1']))).rejects.toThrow('not reached');
  await expect(wait(statusWith(DOWN, []))).rejects.toThrow('not reached');
});
