/**
 * Unit prefixes and their length in milliseconds, longer prefixes first. Pacemaker compares only the prefix, so
 * `2minutes` is 2min. `d` is a Holdfast extension; Pacemaker rejects `1d`.
 */
const UNITS: readonly (readonly [string, number])[] = [
  ['us', 0.001],
  ['ms', 1],
  ['s', 1000],
  ['m', 60_000],
  ['h', 3_600_000],
  ['d', 86_400_000],
];

const DAY_MS = 86_400_000;
const DATE_UNIT_MS: Readonly<Record<string, number>> = {
  Y: 365 * DAY_MS,
  M: 30 * DAY_MS,
  W: 7 * DAY_MS,
  D: DAY_MS,
  H: 3_600_000,
  S: 1000,
};

/**
 * Parses a CIB duration: `10`, `10s`, `1500ms`, `2min`, `1h`, or ISO 8601 (`PT1M30S`, `P1D`). A bare number is in
 * seconds, a fraction is truncated, a month has 30 days and a year 365. Returns milliseconds, or undefined if the
 * string is invalid. Follows Pacemaker Explained, "Duration", and otherwise `crm_simulate` 2.1.5.
 */
export function parseDurationMs(text: string): number | undefined {
  const known = durationCache.get(text);
  if (known !== undefined) return known;
  const ms = readDuration(text);
  if (ms !== undefined && durationCache.size < MAX_CACHED_DURATIONS) durationCache.set(text, ms);
  return ms;
}

/** Cache of parsed durations. The operations of a configuration repeat the same few values. */
const durationCache = new Map<string, number>();
const MAX_CACHED_DURATIONS = 1000;

/**
 * Parses a duration into milliseconds without truncating its fraction, so `0.5h` is half an hour. Not for values
 * in a CIB, which Pacemaker truncates as `parseDurationMs` does. Returns undefined if the string is invalid.
 */
export function fractionalDurationMs(text: string): number | undefined {
  return readDuration(text, true);
}

function readDuration(text: string, withFraction = false): number | undefined {
  const plain = /^\s*\+?(\d+)(\.\d*)?\s*(\S*)/.exec(text);
  if (plain === null) return parseIsoDuration(text.trim().toUpperCase());
  const [, whole = '', fraction = '', written = ''] = plain;
  const unit = written.toLowerCase();
  const unitMs = unit === '' ? 1000 : UNITS.find(([beginning]) => unit.startsWith(beginning))?.[1];
  if (unitMs === undefined) return undefined;
  return withFraction ? Math.round(Number(whole + fraction) * unitMs) : Math.floor(Number(whole) * unitMs);
}

/** Parses an ISO 8601 duration. `M` is months before the `T` and minutes after it. `P10S` is also accepted. */
function parseIsoDuration(text: string): number | undefined {
  const match = /^P((?:\d+[YMWDHS])*)(?:T((?:\d+[HMS])*))?$/.exec(text);
  if (match === null || /^PT?$/.test(text)) return undefined;
  const date = sum(match[1] ?? '', (unit) => DATE_UNIT_MS[unit] ?? 0);
  return date + sum(match[2] ?? '', (unit) => (unit === 'M' ? 60_000 : (DATE_UNIT_MS[unit] ?? 0)));
}

function sum(parts: string, unitMs: (unit: string) => number): number {
  let totalMs = 0;
  for (const [, amount, unit = ''] of parts.matchAll(/(\d+)([A-Z])/g))
    totalMs += Number(amount) * unitMs(unit);
  return totalMs;
}

/** Formats a duration in the largest unit that is exact: `90s`, `2min`, `1500ms`. */
export function formatDuration(ms: number): string {
  if (ms % 1000 !== 0) return `${ms}ms`;
  if (ms > 0 && ms % 3_600_000 === 0) return `${ms / 3_600_000}h`;
  return ms > 0 && ms % 60_000 === 0 ? `${ms / 60_000}min` : `${ms / 1000}s`;
}

/** Formats a duration in the largest fitting unit. */
export function formatAge(spanMs: number): string {
  const seconds = Math.max(0, Math.round(spanMs / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}
