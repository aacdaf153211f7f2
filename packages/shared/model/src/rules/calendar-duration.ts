import { addUnits } from './calendar.ts';

/** A duration in calendar units, whose length depends on its start time. */
export interface CalendarDuration {
  readonly years: number;
  readonly months: number;
  readonly days: number;
  readonly seconds: number;
}

/**
 * Parses an ISO 8601 duration (`P1Y2M3DT4H5M6S`, `P2W`) like Pacemaker's `iso8601 -D`: values may be negative, and
 * hours and seconds may appear without the `T`. Returns undefined for invalid input.
 */
export function parseCalendarDuration(text: string): CalendarDuration | undefined {
  const match = /^P((?:-?\d{1,9}[YMWDHS])*)(?:T((?:-?\d{1,9}[HMSD])*))?$/.exec(text);
  const [, date = '', time = ''] = match ?? [];
  if (!match || date + time === '') return undefined;
  const parts = { years: 0, months: 0, weeks: 0, days: 0, hours: 0, minutes: 0, seconds: 0 };
  const read = (part: string, units: Readonly<Record<string, keyof typeof parts>>): void => {
    for (const [, amount, unit = ''] of part.matchAll(/(-?\d+)([A-Z])/g)) {
      const name = units[unit];
      if (name) parts[name] = Number(amount);
    }
  };
  const clock = { D: 'days', H: 'hours', S: 'seconds' } as const;
  read(date, { Y: 'years', M: 'months', W: 'weeks', ...clock });
  read(time, { M: 'minutes', ...clock });
  return {
    years: parts.years,
    months: parts.months,
    days: parts.weeks * 7 + parts.days,
    seconds: parts.hours * 3600 + parts.minutes * 60 + parts.seconds,
  };
}

/** Adds or subtracts a duration. `epochSeconds` must be shifted to the time zone whose calendar applies. */
export function addDuration(epochSeconds: number, duration: CalendarDuration, sign: 1 | -1 = 1): number {
  const units = ['years', 'months', 'days', 'seconds'] as const;
  return units.reduce((time, unit) => addUnits(time, unit, sign * duration[unit]), epochSeconds);
}
