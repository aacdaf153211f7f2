import { expect, test } from 'vitest';
import { auditText } from '../../src/history/stories/audit-wording.ts';

test.each([
  [['main granted=true', 'main owner=7'], 'ticket main granted'],
  [['main lapsed=(removed)', 'main granted=false'], 'ticket main revoked'],
  [['main standby=true'], 'ticket main put in standby'],
  [['main (forgotten)'], 'ticket main deleted'],
  [['main note=not granted=true'], 'ticket main note=not granted=true'],
])('the ticket change %j is shown as "%s"', (difference, shown) => {
  expect(auditText({ action: 'ticket', who: 'root', reason: '', difference })).toBe(`root: ${shown}`);
});

test('a change without a reason is described, and a reason that a user gave is kept', () => {
  const change = { action: 'configure', who: 'ann', host: 'n1' };
  expect(auditText({ ...change, reason: '' })).toBe('ann on n1: changed the configuration');
  expect(auditText({ ...change, reason: 'configure the new pool' })).toBe(
    'ann on n1: configure the new pool',
  );
});
