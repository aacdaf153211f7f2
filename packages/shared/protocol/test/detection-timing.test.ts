import { expect, test } from 'vitest';
import { DEFAULT_TIMING, outlastElection, timingFor } from '../src/detection-timing.ts';

test('the heartbeat interval is a fifth of the detection timeout, in whole milliseconds and at most 2 s', () => {
  const intervals = [300, 333, 10_000, 60_000].map((ms) => timingFor(ms).heartbeatIntervalMs);
  expect(intervals).toEqual([60, 66, 2000, 2000]);
  expect(timingFor(1000)).toEqual(DEFAULT_TIMING);
});

test('a timeout grows with a long detection timeout, and never shrinks', () => {
  expect(outlastElection(20_000, undefined)).toBe(20_000);
  expect(outlastElection(20_000, timingFor(300))).toBe(20_000);
  expect(outlastElection(20_000, timingFor(30_000))).toBe(120_000);
});
