import type { MemberTiming } from '@holdfast/client';
import {
  DETECTION_TIMEOUT_MS,
  formatDuration,
  fractionalDurationMs,
  HoldfastError,
  timingFor,
} from '@holdfast/model';

/** One number and its unit. The duration parser ignores what follows them, and would read `1s500ms` as 1 s. */
const SINGLE_DURATION = /^\d+(?:\.\d+)?\s*([a-z]*)$/i;

/** Returns the timing for a value of `--detection-timeout`. @throws HoldfastError USAGE */
export function readTiming(value: string): MemberTiming {
  const text = value.trim();
  const unit = SINGLE_DURATION.exec(text)?.[1];
  const ms = unit === undefined ? undefined : fractionalDurationMs(text);
  if (ms === undefined) throw invalid(text, 'expected a duration such as 300ms, 1.5s or 5s');
  const { minSupported, max } = DETECTION_TIMEOUT_MS;
  const isSupported = (each: number): boolean => each >= minSupported && each <= max;
  if (isSupported(ms)) return timingFor(ms);
  const range = `must be from ${formatDuration(minSupported)} to ${formatDuration(max)}`;
  if (unit !== '') throw invalid(text, range);
  const suggestion = isSupported(Number(text)) ? `; did you mean ${text}ms?` : '';
  throw invalid(text, `${range}, and a number without a unit is in seconds${suggestion}`);
}

function invalid(text: string, reason: string): HoldfastError {
  return new HoldfastError('USAGE', { problem: `invalid --detection-timeout "${text}": ${reason}` });
}
