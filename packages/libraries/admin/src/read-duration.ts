import { formatDuration, fractionalDurationMs, HoldfastError } from '@holdfast/model';

/** The values that a duration on the command line may have, in milliseconds. */
export interface DurationLimits {
  /** @default 1 */
  readonly min?: number;
  /** @default none */
  readonly max?: number;
  /** The unit of a number that has none. @default s */
  readonly unit?: keyof typeof BARE_UNITS;
}

const BARE_UNITS = { s: 'seconds', min: 'minutes', d: 'days' } as const;
/** One number and its unit. The CIB's parser ignores the rest: it reads `1h30m` as 1 h, and `2months` as 2 min. */
const SINGLE = /^\+?\d+(?:\.\d+)?\s*(|[mu]?s(?:ecs?)?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?)$/i;

/** Parses a duration on the command line into milliseconds, or returns undefined if it is none. */
export function durationMs(written: string, unit: DurationLimits['unit'] = 's'): number | undefined {
  const text = written.trim();
  const given = SINGLE.exec(text)?.[1];
  if (given === undefined) return /^P/i.test(text) ? fractionalDurationMs(text) : undefined;
  return fractionalDurationMs(given === '' ? `${text}${unit}` : text);
}

/** Parses the value of a flag into milliseconds. @throws HoldfastError USAGE */
export function readDuration(flag: string, written: string, limits: DurationLimits = {}): number {
  const { min = 1, max = Number.POSITIVE_INFINITY, unit = 's' } = limits;
  const text = written.trim();
  const invalid = (reason: string) =>
    new HoldfastError('USAGE', { problem: `invalid --${flag} "${text}": ${reason}` });
  const ms = durationMs(text, unit);
  if (ms === undefined) throw invalid('expected a duration such as 500ms, 90s, 30m or 2h');
  const isAllowed = (each: number): boolean => each >= min && each <= max;
  if (isAllowed(ms)) return ms;
  const range = Number.isFinite(max)
    ? `must be from ${formatDuration(min)} to ${formatDuration(max)}`
    : `must be at least ${formatDuration(min)}`;
  if (Number.isNaN(Number(text))) throw invalid(range);
  const suggestion = unit === 's' && isAllowed(Number(text)) ? `; did you mean ${text}ms?` : '';
  throw invalid(`${range}, and a number without a unit is in ${BARE_UNITS[unit]}${suggestion}`);
}
