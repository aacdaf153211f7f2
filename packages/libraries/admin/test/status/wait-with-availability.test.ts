import type { ResourceReport } from '@holdfast/client';
import { expect, test } from 'vitest';
import { isStopped, mayStartAgain } from '../../src/status/resource-state.ts';
import { obstacleTo } from '../../src/status/wait-obstacle.ts';
import { resource, status } from '../status-fixtures.ts';

/** A disabled resource that runs on no known node, but may run on a lost one. */
function unconfirmed(guarantee: NonNullable<ResourceReport['guarantee']>) {
  const report = resource('vip', { role: 'Stopped', nodes: [], disabled: true, mayRunOn: ['n3'], guarantee });
  const base = status({ resources: [report] });
  return { ...base, fencing: { ...base.fencing, configured: false } };
}

test('a restart waits for a lost node only if the resource is exclusive', () => {
  expect(mayStartAgain(unconfirmed('exclusivity'), 'vip')).toBe(false);
  expect(mayStartAgain(unconfirmed('availability'), 'vip')).toBe(true);
});

test('a stop that a lost node cannot confirm fails at once, and names that node', () => {
  const lost = unconfirmed('availability');
  expect(isStopped(lost, 'vip')).toBe(false);
  expect(obstacleTo(lost, lost.resources)?.problem).toContain('not confirmed stopped on n3');
});
