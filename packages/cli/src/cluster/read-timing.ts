import type { MemberTiming } from '@holdfast/client';
import {
  DETECTION_TIMEOUT_MS,
  formatDuration,
  fractionalDurationMs,
  HoldfastError,
  SILENCE_TOLERANCE_MS,
  timingFor,
} from '@holdfast/model';

/** One number and its unit. The duration parser ignores what follows them, and would read `1s500ms` as 1 s. */
const SINGLE_DURATION = /^\d+(?:\.\d+)?\s*([a-z]*)$/i;

/** Returns the timing for a value of `--detection-timeout`. @throws HoldfastError USAGE */
export function readTiming(value: string): MemberTiming {
  const { minSupported: min, max } = DETECTION_TIMEOUT_MS;
  return timingFor(readDuration('--detection-timeout', value, { min, max }));
}

/** Returns a value of `--tolerance` in milliseconds. @throws HoldfastError USAGE */
export function readTolerance(value: string): number {
  return readDuration('--tolerance', value, SILENCE_TOLERANCE_MS);
}

function readDuration(flag: string, value: string, { min, max }: { min: number; max: number }): number {
  const text = value.trim();
  const invalid = (reason: string) =>
    new HoldfastError('USAGE', { problem: `invalid ${flag} "${text}": ${reason}` });
  const unit = SINGLE_DURATION.exec(text)?.[1];
  const ms = unit === undefined ? undefined : fractionalDurationMs(text);
  if (ms === undefined) throw invalid('expected a duration such as 300ms, 1.5s or 5s');
  const isSupported = (each: number): boolean => each >= min && each <= max;
  if (isSupported(ms)) return ms;
  const range = `must be from ${formatDuration(min)} to ${formatDuration(max)}`;
  if (unit !== '') throw invalid(range);
  const suggestion = isSupported(Number(text)) ? `; did you mean ${text}ms?` : '';
  throw invalid(`${range}, and a number without a unit is in seconds${suggestion}`);
}
