import type { StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { status } from '../../../libraries/admin/test/status-fixtures.ts';
import { whyUnsettled } from '../src/index.ts';

function whyIn(transition: Partial<StatusReport['transition']>, rest: Partial<StatusReport> = {}) {
  return whyUnsettled(
    status({ transition: { id: '4.1', state: 'idle', pending: 0, done: 0, ...transition }, ...rest }),
  );
}

test('a running transition names the first of its resources', () => {
  expect(whyIn({ state: 'running', resources: ['web'] })).toBe('the cluster has yet to act on web');
  expect(whyIn({ state: 'running', resources: [...'abcde'] })).toBe(
    'the cluster has yet to act on a, b, c and 2 more',
  );
  expect(whyIn({ state: 'running', resources: [] })).toBe('a transition is in progress');
});

test('a blocked transition names what it waits for', () => {
  const [awaited, reason] = ['the next attempt to fence n3', 'the last one has failed'];
  const waits = [{ name: 'fencing-retry', node: 'n3', awaited, reason }];
  expect(whyIn({ state: 'blocked' }, { waits })).toBe(`the cluster waits for ${awaited}, because ${reason}`);
  expect(whyIn({ state: 'blocked' })).toBe('the cluster is blocked');
});
