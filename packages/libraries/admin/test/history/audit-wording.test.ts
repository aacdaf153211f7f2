import { withAuditWording } from '@holdfast/admin';
import { expect, test } from 'vitest';

test.each([
  [['main granted=true', 'main owner=7'], 'ticket main granted'],
  [['main lapsed=(removed)', 'main granted=false'], 'ticket main revoked'],
  [['main standby=true'], 'ticket main put in standby'],
  [['main (forgotten)'], 'ticket main deleted'],
  [['main note=not granted=true'], 'ticket main note=not granted=true'],
])('the ticket change %j is shown as "%s"', (difference, shown) => {
  expect(withAuditWording({ action: 'ticket', who: 'root', difference }).action).toBe(shown);
});
