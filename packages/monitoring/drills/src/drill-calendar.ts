import { HoldfastError } from '@holdfast/model';
import { Cron } from 'croner';

const DAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const ORDINALS: Readonly<Record<string, string>> = {
  first: '#1',
  '1st': '#1',
  second: '#2',
  '2nd': '#2',
  third: '#3',
  '3rd': '#3',
  fourth: '#4',
  '4th': '#4',
  last: '#L',
};

/**
 * Returns the first time after `afterMs` at which a schedule is due, in epoch milliseconds, or undefined if there is
 * none. Accepts `first Sun 03:00`, `Sunday 3:00`, `daily 03:00`, `2026-12-24 03:00` and five-field cron expressions.
 * @throws HoldfastError DRILL_REFUSED if the schedule or the time zone is invalid
 */
export function nextTime(when: string, zone: string, afterMs: number): number | undefined {
  const pattern = patternOf(when);
  try {
    return new Cron(pattern, { timezone: zone, paused: true }).nextRun(new Date(afterMs))?.getTime();
  } catch (error) {
    const isZone = !isTimeZone(zone);
    const problem = isZone
      ? `unknown time zone "${zone}": expected a name such as Europe/Berlin`
      : `invalid schedule "${when}": ${error instanceof Error ? error.message : String(error)}`;
    throw new HoldfastError('DRILL_REFUSED', { problem });
  }
}

export interface Schedule {
  readonly when: string;
  readonly zone: string;
  /** Occurrences up to this time have been handled. Epoch milliseconds. */
  readonly handledMs: number;
}

/** An occurrence of a schedule that has come due. Times are epoch milliseconds. */
export interface Due {
  readonly dueMs: number;
  readonly isMissed: boolean;
  /** The new `handledMs` of the entry, or null if there is no further occurrence. */
  readonly handledMs: number | null;
}

/** A scheduled drill that is overdue by more than this counts as missed. */
const MAX_LATE_MS = 10 * 60_000;

/** Returns the first unhandled occurrence that is due, if any. Several missed ones count as one. */
export function dueNow({ when, zone, handledMs }: Schedule, nowMs: number): Due | undefined {
  const dueMs = nextTime(when, zone, handledMs);
  if (dueMs === undefined || dueMs > nowMs) return undefined;
  const doneMs = Math.max(dueMs, nowMs - MAX_LATE_MS);
  const isLast = nextTime(when, zone, doneMs) === undefined;
  return { dueMs, isMissed: nowMs - dueMs > MAX_LATE_MS, handledMs: isLast ? null : doneMs };
}

/** Converts a schedule to a cron expression or a date that croner accepts. */
function patternOf(when: string): string {
  const text = when.trim().toLowerCase().replace(/\s+/g, ' ');
  const date = /^(\d{4}-\d\d-\d\d)[ t](\d\d?):(\d\d)(?::(\d\d))?$/.exec(text);
  if (date) return `${date[1]}T${date[2]?.padStart(2, '0')}:${date[3]}:${date[4] ?? '00'}`;
  if (/^[\d*][^ :]*( [^ :]+){4}$/.test(text)) return text;
  const match = /^(?:on |every )?(?:the )?(?:(\w+) )??(\w+)(?: at)? (\d\d?):(\d\d)$/.exec(text);
  const [, ordinal, day = '', hour, minute] = match ?? [];
  const weekday = DAYS.indexOf(day.slice(0, 3));
  const isDay = weekday >= 0 && /^(sun|mon|tues?|wed(nes)?|thu(rs?)?|fri|sat(ur)?)(day)?s?$/.test(day);
  if (match && ordinal === undefined && /^(daily|day)$/.test(day)) return `${minute} ${hour} * * *`;
  if (match && isDay && (ordinal === undefined || Object.hasOwn(ORDINALS, ordinal)))
    return `${minute} ${hour} * * ${weekday}${ordinal === undefined ? '' : ORDINALS[ordinal]}`;
  const known = '"first Sun 03:00", "Sun 03:00", "daily 03:00", "2026-12-24 03:00" or "0 3 * * 0" (cron)';
  throw new HoldfastError('DRILL_REFUSED', {
    problem: `invalid schedule "${when}": expected a form such as ${known}`,
  });
}

function isTimeZone(zone: string): boolean {
  try {
    new Intl.DateTimeFormat('en', { timeZone: zone });
    return true;
  } catch {
    return false;
  }
}
