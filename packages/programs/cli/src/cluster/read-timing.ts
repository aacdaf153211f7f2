import { readDuration } from '@holdfast/admin';
import type { MemberTiming } from '@holdfast/client';
import { DETECTION_TIMEOUT_MS, SILENCE_TOLERANCE_MS, timingFor } from '@holdfast/protocol';

/** Returns the timing for a value of `--detection-timeout`. @throws HoldfastError USAGE */
export function readTiming(value: string): MemberTiming {
  const { minSupported: min, max } = DETECTION_TIMEOUT_MS;
  return timingFor(readDuration('detection-timeout', value, { min, max }));
}

/** Returns a value of `--tolerance` in milliseconds. @throws HoldfastError USAGE */
export function readTolerance(value: string): number {
  return readDuration('tolerance', value, SILENCE_TOLERANCE_MS);
}
