import {
  calendarFromEpoch,
  dayFromDate,
  dayFromWeek,
  daysInMonth,
  daysInYear,
  weeksInYear,
} from './calendar.ts';

/**
 * Parses an ISO 8601 time as used in the CIB: a calendar (`2005-01-20`), ordinal (`2005-020`) or week date
 * (`2005-W03-4`), with or without dashes, optionally followed by `T` or a space, a time (`12:30`, `123000`) and an
 * offset (`Z`, `+02:00`). A time alone means today. A time without an offset is local, `localOffset` seconds ahead of
 * UTC. A date alone is midnight UTC, as in Pacemaker's `iso8601 -d`. Returns epoch seconds, or undefined for invalid
 * input.
 */
export function parseTime(text: string, nowSeconds = 0, localOffset = 0): number | undefined {
  // A time without a date may still start with the `T` separator.
  const trimmed = text.trim().replace(/^T(?=\d)/, '');
  if (trimmed === '') return undefined;
  if (/^epoch$/i.test(trimmed)) return 0;
  const split = /^([^T ]+)(?:[T ]+(.+))?$/i.exec(trimmed);
  if (!split) return undefined;
  const [, first = '', second] = split;
  if (second === undefined && /^\d{1,2}:/.test(first)) {
    const time = parseClock(first, localOffset);
    const today = Math.floor((nowSeconds + localOffset) / 86_400) * 86_400;
    return time === undefined ? undefined : today + time;
  }
  const day = parseDay(first);
  if (day === undefined) return undefined;
  const time = second === undefined ? 0 : parseClock(second, localOffset);
  return time === undefined ? undefined : day * 86_400 + time;
}

/** Returns the UTC offset, in seconds, of the time zone in which a time is written. */
export function writtenOffset(text: string, localOffset = 0): number {
  const trimmed = text.trim().replace(/^T(?=\d)/, '');
  const clock = /^\d{1,2}:/.test(trimmed) ? trimmed : /[T ]+(.+)$/i.exec(trimmed)?.[1];
  if (clock === undefined) return 0;
  return offsetSeconds(/(?:Z|[+-]\d{1,2}(?::?\d{2})?)$/i.exec(clock)?.[0], localOffset);
}

function parseDay(text: string): number | undefined {
  const calendar = /^(\d{4})-(\d{1,2})-(\d{1,2})$/.exec(text) ?? /^(\d{4})(\d{2})(\d{2})$/.exec(text);
  if (calendar) {
    const [year, month, day] = calendar.slice(1).map(Number) as [number, number, number];
    if (month < 1 || month > 12 || day < 1 || day > daysInMonth(year, month)) return undefined;
    return dayFromDate(year, month, day);
  }
  const ordinal = /^(\d{4})-(\d{1,3})$/.exec(text) ?? /^(\d{4})(\d{3})$/.exec(text);
  if (ordinal) {
    const [year, day] = ordinal.slice(1).map(Number) as [number, number];
    return day < 1 || day > daysInYear(year) ? undefined : dayFromDate(year, 1, day);
  }
  const week = /^(\d{4})-?W(\d{2})-?(\d)$/i.exec(text);
  if (week) {
    const [year, number, day] = week.slice(1).map(Number) as [number, number, number];
    if (number < 1 || number > weeksInYear(year) || day < 1 || day > 7) return undefined;
    return dayFromWeek(year, number, day);
  }
  return undefined;
}

/** Parses a time of day and returns it as seconds since midnight UTC. */
function parseClock(text: string, localOffset: number): number | undefined {
  const match =
    /^(\d{1,2})(?::(\d{1,2})(?::(\d{1,2})(?:[.,]\d+)?)?)?\s*(Z|[+-]\d{1,2}(?::?\d{2})?)?$/i.exec(text) ??
    /^(\d{2})(\d{2})(\d{2})?\s*(Z|[+-]\d{1,2}(?::?\d{2})?)?$/i.exec(text);
  if (!match) return undefined;
  const [, hourText, minuteText = '0', secondText = '0', offset] = match;
  const [hour, minute, second] = [Number(hourText), Number(minuteText), Number(secondText)];
  const valid = minute < 60 && second < 60 && (hour < 24 || (hour === 24 && minute === 0 && second === 0));
  return valid ? hour * 3600 + minute * 60 + second - offsetSeconds(offset, localOffset) : undefined;
}

function offsetSeconds(text: string | undefined, localOffset: number): number {
  if (text === undefined) return localOffset;
  const match = /^([+-])(\d{1,2}):?(\d{2})?$/.exec(text);
  if (!match) return 0;
  const seconds = Number(match[2]) * 3600 + Number(match[3] ?? 0) * 60;
  return match[1] === '-' ? -seconds : seconds;
}

/** Returns the `date_spec` fields of a time, in the order in which Pacemaker compares them. */
export function dateSpecParts(epochSeconds: number): Readonly<Record<string, number>> {
  const time = calendarFromEpoch(epochSeconds);
  return {
    years: time.year,
    months: time.month,
    monthdays: time.day,
    hours: time.hour,
    minutes: time.minute,
    seconds: time.second,
    yeardays: time.yearDay,
    weekyears: time.weekYear,
    weeks: time.week,
    weekdays: time.weekDay,
  };
}
