import type { ControlClient } from '@holdfast/client';
import { expect, test, vi } from 'vitest';
import { fetchPostMortem } from '../../src/history/fetch-incidents.ts';

vi.mock('../../src/configuration/timed-edit.ts', () => ({ clusterTimeMs: async () => 900_000 }));

function event(atMs: number, name: string, fields: object) {
  return { id: `n1.1.${atMs}`, from: 'n1', atMs, event: name, level: 'info', message: name, fields };
}

/** The events of a node's loss, after which a resource takes 20 s to start on n1. */
function loss(atMs: number, node: string, resource: string) {
  const transition = `1.${atMs}`;
  const start = {
    resource,
    operation: 'start',
    node: 'n1',
    transition,
    intervalMs: 0,
    failed: false,
    tookMs: 1,
  };
  return [
    event(atMs, 'member-lost', { node, incarnation: 1, unsafe: false }),
    event(atMs + 1, 'transition', {
      transition,
      actions: 1,
      causes: [],
      causeTypes: ['membership'],
      steps: [],
    }),
    event(atMs + 20_000, 'operation-ended', { ...start, rcCode: 0, opStatus: 0, reason: null }),
    event(atMs + 20_001, 'transition-ended', {
      transition,
      phase: 'complete',
      done: 1,
      failed: 0,
      tookMs: 1,
    }),
    event(atMs + 20_002, 'outages-ended', { outages: [{ resource, sinceMs: atMs, untilMs: atMs + 20_000 }] }),
  ];
}

async function downtimeOf(code: string) {
  const incident = { id: 'iaaaaaa', code, sinceMs: 100_000, nodes: ['n2'], resources: [] };
  const events = [
    ...loss(100_000, 'n2', 'web'),
    event(130_000, 'incident-opened', { incident }),
    ...loss(400_000, 'n3', 'db'),
    ...loss(600_000, 'n4', 'web'),
  ];
  const client = { history: async () => ({ events }), status: async () => undefined };
  const { downtime } = await fetchPostMortem(client as unknown as ControlClient, incident.id);
  return downtime.map(({ resource, totalMs }) => [resource, totalMs]);
}

test('the post-mortem of a lost node omits the downtime that the loss of another node caused later', async () => {
  expect(await downtimeOf('NODE_DOWN')).toEqual([['web', 20_000]]);
});

test('the post-mortem of a lost quorum has all downtime', async () => {
  expect(await downtimeOf('NO_QUORUM')).toEqual([
    ['web', 40_000],
    ['db', 20_000],
  ]);
});
