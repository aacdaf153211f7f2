import { expect, test } from 'vitest';
import { hasResultChanged } from '../src/job-result.ts';

test.each([
  [190, 'the disk is full', true],
  [191, 'the disk is full', true],
  [190, 'it lags by 12 s', false],
  [1, 'the disk is full', false],
])('a monitor that exits with %i again, and says "%s", is reported: %s', (rcCode, exitReason, isReported) => {
  const reported = { rcCode, opStatus: 0, exitReason: 'it lags by 7 s' };
  const result = { runId: 1, rcCode, opStatus: 0, exitReason, execTimeMs: 1, queueTimeMs: 0 };
  expect(hasResultChanged({ reported }, result)).toBe(isReported);
});
