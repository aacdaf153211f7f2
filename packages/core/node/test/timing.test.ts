import { expect, test } from 'vitest';
import type { NodeOptions } from '../src/io.ts';
import { deriveTiming, type Timing } from '../src/timing.ts';

function timingOf(detectionTimeoutMs: number): Timing {
  return deriveTiming({ heartbeatIntervalMs: detectionTimeoutMs / 5, detectionTimeoutMs } as NodeOptions);
}

test('a short detection timeout shortens the waits for the protocol, but not those for hardware', () => {
  const { startGraceMs, linksReturnMs, bootGraceMs, settlingMs } = timingOf(1000);
  expect(timingOf(300)).toMatchObject({ startGraceMs, linksReturnMs, bootGraceMs, settlingMs });
  expect(timingOf(300)).toMatchObject({ unreachableGraceMs: 1500, reportWaitMs: 900 });
});

test.each([300, 1000, 10_000, 60_000])('waits outlast an election with a timeout of %i ms', (ms) => {
  const { requestMs, startGraceMs, bootGraceMs, settlingMs } = timingOf(ms);
  expect(Math.min(requestMs, startGraceMs, bootGraceMs, settlingMs)).toBeGreaterThan(3 * ms);
});
