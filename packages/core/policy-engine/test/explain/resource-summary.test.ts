import { expect, test } from 'vitest';
import { type InstanceState, summarizeResource } from '../../src/index.ts';

function instance(node: string, pending: string | null): InstanceState {
  const flags = {
    failed: false,
    degraded: false,
    removed: false,
    blocked: false,
    disabled: false,
    managed: true,
  };
  const about = { resource: 'web', agent: 'ocf:acme:web', maintenance: false };
  return { ...about, ...flags, id: 'web', node, role: 'Started', pending };
}

test.each([
  [['start', null, null], 'Started'],
  [[null, null, 'start'], 'Started'],
  [['stop', null], 'Started'],
  [['start', 'start'], 'Starting'],
])('summarizes instances with pending operations %j as %s', (operations, role) => {
  const instances = operations.map((operation, at) => instance(`n${at + 1}`, operation));
  expect(summarizeResource('web', ['webs'], instances).role).toBe(role);
});
