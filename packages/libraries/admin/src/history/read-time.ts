import { HoldfastError } from '@holdfast/model';
import { durationMs } from '../read-duration.ts';

const DAY_MS = 86_400_000;

/**
 * Parses a time into epoch milliseconds: `2h` (ago), `now`, `22:30` (its most recent occurrence), `today`, `yesterday`,
 * `yesterday 22:30`, `2026-03-01`, `2026-03-01 22:30`. Uses local time unless a zone is given.
 * @throws HoldfastError USAGE
 */
export function readTime(text: string, nowMs: number): number {
  const word = text.trim().toLowerCase();
  if (word === 'now') return nowMs;
  const agoMs = durationMs(word.replace(/ ago$/, ''));
  if (agoMs !== undefined) return nowMs - agoMs;
  const clock = /^(?:(today|yesterday)\b)?\s*(?:(\d{1,2}):(\d{2})(?::(\d{2}))?)?$/.exec(word);
  if (clock && word !== '') {
    const [, day, hours = '0', minutes = '0', seconds = '0'] = clock;
    const date = new Date(nowMs);
    date.setHours(Number(hours), Number(minutes), Number(seconds), 0);
    const isBefore = day === 'yesterday' || (day === undefined && date.getTime() > nowMs);
    if (isBefore) date.setDate(date.getDate() - 1);
    if (Number(hours) < 24 && Number(minutes) < 60) return date.getTime();
  }
  // `Date.parse` would interpret a date without a time as midnight UTC instead of local midnight.
  const written = word.replaceAll('/', '-').replace(/^(\d{4}-\d{2}-\d{2})$/, '$1 00:00');
  const atMs = /^\d{4}-\d{1,2}-\d{1,2}/.test(written) ? Date.parse(written) : Number.NaN;
  if (Number.isFinite(atMs)) return atMs;
  const problem = `invalid time "${text}": use e.g. 2h, 22:30, yesterday 22:30 or 2026-03-01 22:30`;
  throw new HoldfastError('USAGE', { problem });
}

/** Returns the time 24 hours earlier, which is the default start of the history. */
export function dayBefore(nowMs: number): number {
  return nowMs - DAY_MS;
}

/** The flags that choose a time range. */
export interface PeriodFlags {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
}

/** A time range in epoch milliseconds. */
export interface Period {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** Parses a time range, by default the last 24 hours. @throws HoldfastError USAGE */
export function readPeriod({ since, until }: PeriodFlags, nowMs: number): Period {
  const sinceMs = since === undefined ? dayBefore(nowMs) : readTime(since, nowMs);
  const untilMs = until === undefined ? nowMs : readTime(until, nowMs);
  if (sinceMs > untilMs)
    throw new HoldfastError('USAGE', { problem: 'the start of the time range is after its end' });
  return { sinceMs, untilMs };
}

/** Formats a timestamp in local time, such as `12-22 22:14:03`. */
export function timeText(atMs: number): string {
  const date = new Date(atMs);
  const two = (value: number) => String(value).padStart(2, '0');
  const day = `${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${day} ${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}
