/** A UTC time broken down into calendar fields. */
export interface CalendarTime {
  readonly year: number;
  /** 1-12 */
  readonly month: number;
  /** 1-31 */
  readonly day: number;
  /** 1-366 */
  readonly yearDay: number;
  /** 1 (Monday) - 7 (Sunday) */
  readonly weekDay: number;
  /** ISO 8601 week and the year it belongs to. */
  readonly week: number;
  readonly weekYear: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
}

const DAY_SECONDS = 86_400;
/** The range of `Date` in days before and after 1970, less a week: about 273,000 years. */
const MAX_DAYS = 1e8 - 7;

/** Returns the days from 1970-01-01 to a date, clamped to the range of `Date`. */
export function dayFromDate(year: number, month: number, day: number): number {
  // `Date.UTC` is avoided because it maps years below 100 to the 20th century.
  const days = new Date(0).setUTCFullYear(year, month - 1, day) / (DAY_SECONDS * 1000);
  return Number.isNaN(days) ? Math.sign(year) * MAX_DAYS : days;
}

export function daysInMonth(year: number, month: number): number {
  return dayFromDate(year, month + 1, 1) - dayFromDate(year, month, 1);
}

export function daysInYear(year: number): number {
  return dayFromDate(year + 1, 1, 1) - dayFromDate(year, 1, 1);
}

/** Returns the day of the week, with Monday as 1. Day 0 (1970-01-01) was a Thursday. */
function weekDayOf(day: number): number {
  return ((((day + 3) % 7) + 7) % 7) + 1;
}

/** Returns the days from 1970-01-01 to an ISO 8601 week date. */
export function dayFromWeek(weekYear: number, week: number, weekDay: number): number {
  const fourth = dayFromDate(weekYear, 1, 4);
  return fourth - weekDayOf(fourth) + 1 + (week - 1) * 7 + weekDay - 1;
}

/** Returns the number of ISO 8601 weeks in a year. */
export function weeksInYear(year: number): number {
  return (dayFromWeek(year + 1, 1, 1) - dayFromWeek(year, 1, 1)) / 7;
}

/** Breaks a time down into calendar fields, clamped to the range of `Date`. */
export function calendarFromEpoch(epochSeconds: number): CalendarTime {
  const last = MAX_DAYS * DAY_SECONDS;
  const seconds = Math.max(-last, Math.min(last, epochSeconds));
  const days = Math.floor(seconds / DAY_SECONDS);
  const date = new Date(seconds * 1000);
  const year = date.getUTCFullYear();
  const weekDay = weekDayOf(days);
  // A week belongs to the year of its Thursday.
  const thursday = days + 4 - weekDay;
  const weekYear = new Date(thursday * DAY_SECONDS * 1000).getUTCFullYear();
  return {
    year,
    month: date.getUTCMonth() + 1,
    day: date.getUTCDate(),
    yearDay: days - dayFromDate(year, 1, 1) + 1,
    weekDay,
    week: Math.floor((thursday - dayFromDate(weekYear, 1, 1)) / 7) + 1,
    weekYear,
    hour: date.getUTCHours(),
    minute: date.getUTCMinutes(),
    second: date.getUTCSeconds(),
  };
}

const two = (value: number): string => String(value).padStart(2, '0');

/** Formats a time as `2031-01-02 03:04:05Z`. */
export function formatUtc(epochSeconds: number): string {
  const { year, month, day, hour, minute, second } = calendarFromEpoch(epochSeconds);
  const date = `${String(year).padStart(4, '0')}-${two(month)}-${two(day)}`;
  return `${date} ${two(hour)}:${two(minute)}:${two(second)}Z`;
}

const WEEK_DAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats a time as `Thu Jan  2 03:04:05 2031`, always in UTC so that output does not depend on the host. */
export function formatDateText(epochSeconds: number): string {
  const time = calendarFromEpoch(epochSeconds);
  const clock = `${two(time.hour)}:${two(time.minute)}:${two(time.second)}`;
  const day = String(time.day).padStart(2);
  return `${WEEK_DAYS[time.weekDay - 1]} ${MONTHS[time.month - 1]} ${day} ${clock} ${time.year}`;
}

/** The units of a duration, named as in the CIB. */
export type DurationUnit = 'years' | 'months' | 'weeks' | 'days' | 'hours' | 'minutes' | 'seconds';

const UNIT_SECONDS = {
  weeks: 7 * DAY_SECONDS,
  days: DAY_SECONDS,
  hours: 3600,
  minutes: 60,
  seconds: 1,
} as const;

/** Adds calendar units; a day beyond the end of the resulting month becomes its last day. */
export function addUnits(epochSeconds: number, unit: DurationUnit, amount: number): number {
  if (unit !== 'years' && unit !== 'months') return epochSeconds + amount * UNIT_SECONDS[unit];
  const time = calendarFromEpoch(epochSeconds);
  const months = (unit === 'years' ? amount * 12 : amount) + time.month - 1;
  const year = time.year + Math.floor(months / 12);
  const month = (((months % 12) + 12) % 12) + 1;
  const day = Math.min(time.day, daysInMonth(year, month));
  const secondOfDay = ((epochSeconds % DAY_SECONDS) + DAY_SECONDS) % DAY_SECONDS;
  return dayFromDate(year, month, day) * DAY_SECONDS + secondOfDay;
}
