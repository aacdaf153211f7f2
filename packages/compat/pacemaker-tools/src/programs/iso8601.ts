import {
  addDuration,
  type CalendarDuration,
  calendarFromEpoch,
  parseCalendarDuration,
  parseTime,
  writtenOffset,
} from '@holdfast/model';
import { type CommandCall, CommandFailure, EXIT, type ToolResult } from '../command-call.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { localOffsetSeconds } from '../time-text.ts';

/** The options of `iso8601`. */
export const RULES: readonly OptionRule[] = [
  { names: ['now', 'n'], value: 'none' },
  { names: ['date', 'd'], value: 'text' },
  { names: ['period', 'p'], value: 'text' },
  { names: ['duration', 'D'], value: 'text' },
  { names: ['expected', 'E'], value: 'text' },
  { names: ['seconds', 's'], value: 'none' },
  { names: ['epoch', 'S'], value: 'none' },
  { names: ['local', 'L'], value: 'none' },
  { names: ['ordinal', 'O'], value: 'none' },
  { names: ['week', 'W'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** Seconds from the start of year 1 to the Unix epoch. */
const BEFORE_1970 = 62_135_596_800;

/** A time with the offset from UTC in which it was written, both in seconds. */
interface OffsetTime {
  readonly epoch: number;
  readonly offset: number;
}

/** Implements `iso8601`, which parses dates, periods and durations and prints them in other formats. */
export async function iso8601(call: CommandCall): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const lines: string[] = [];
  const now = { epoch: Math.floor(Date.now() / 1000), offset: localOffsetSeconds() };
  const date = given.get('date');
  const time = date === undefined ? (given.has('now') ? now : undefined) : readTime(date, now);
  let result: string | undefined;
  if (date !== undefined && !time) throw invalid('date/time', date);
  if (time) {
    result = textOf(time, given);
    lines.push(`${date === undefined ? 'Current date/time' : 'Date'}: ${result}`);
  }
  const length = given.get('duration');
  const duration = length === undefined ? undefined : parseCalendarDuration(length);
  if (length !== undefined && !duration) throw invalid('duration', length);
  if (duration) lines.push(`Duration: ${durationText(duration)}`);
  const period = given.get('period');
  if (period !== undefined) {
    const [from, to] = readPeriod(period, now);
    lines.push(`Period: ${textOf(from, given)} to ${textOf(to, given)}`);
  }
  if (duration && time) {
    result = textOf(later(time, duration), new Map([...given, ['local', '']]));
    lines.push(`Duration ends at: ${result}`);
  }
  const expected = given.get('expected');
  const isExpected = expected === undefined || result === undefined || result === expected;
  const stdout = lines.map((line) => `${line}\n`).join('');
  return { code: isExpected ? EXIT.ok : EXIT.error, stdout, stderr: '' };
}

function invalid(what: string, text: string): CommandFailure {
  return new CommandFailure(EXIT.invalidParameter, `Invalid ${what} specified: ${text}`);
}

/** Parses a time, ignoring everything from the slash that separates the two parts of a period. */
function readTime(text: string, now: OffsetTime): OffsetTime | undefined {
  const [first = ''] = text.split('/');
  const epoch = parseTime(first, now.epoch, now.offset);
  return epoch === undefined ? undefined : { epoch, offset: writtenOffset(first, now.offset) };
}

/** Parses a period: start/end, start/duration or duration/end. @throws CommandFailure */
function readPeriod(text: string, now: OffsetTime): readonly [OffsetTime, OffsetTime] {
  const [first = '', second = ''] = text.split('/');
  const [from, to] = [readTime(first, now), readTime(second, now)];
  const [before, after] = [parseCalendarDuration(first), parseCalendarDuration(second)];
  if (from && to) return [from, to];
  if (from && after) return [from, later(from, after)];
  if (before && to) return [later(to, before, -1), to];
  throw invalid('interval', text);
}

/** Adds a duration to a time. Months are counted in the time's own UTC offset. */
function later({ epoch, offset }: OffsetTime, duration: CalendarDuration, sign: 1 | -1 = 1): OffsetTime {
  return { epoch: addDuration(epoch + offset, duration, sign) - offset, offset };
}

function textOf({ epoch, offset }: OffsetTime, given: GivenOptions): string {
  const count = lastOf(given, ['seconds', 'epoch']);
  if (count !== undefined) return String(count === 'epoch' ? epoch : epoch + BEFORE_1970);
  const shift = given.has('local') ? offset : 0;
  const time = calendarFromEpoch(epoch + shift);
  const year = String(given.has('week') ? time.weekYear : time.year).padStart(4, '0');
  const day = given.has('week')
    ? `W${two(time.week)}-${time.weekDay}`
    : given.has('ordinal')
      ? String(time.yearDay).padStart(3, '0')
      : `${two(time.month)}-${two(time.day)}`;
  return `${year}-${day} ${two(time.hour)}:${two(time.minute)}:${two(time.second)}${zoneText(shift)}`;
}

function zoneText(offset: number): string {
  if (offset === 0) return 'Z';
  const minutes = Math.abs(offset) / 60;
  return ` ${offset < 0 ? '-' : '+'}${two(Math.floor(minutes / 60))}:${two(Math.floor(minutes % 60))}`;
}

function two(value: number): string {
  return String(value).padStart(2, '0');
}

/** Formats a duration with Pacemaker's column widths. */
function durationText({ years, months, days, seconds }: CalendarDuration): string {
  const date = [
    years === 0 ? '' : `${counted(years, 'year', 4)} `,
    months === 0 ? '' : `${counted(months, 'month', 2)} `,
    days === 0 ? '' : `${counted(days, 'day', 2)} `,
  ].join('');
  if (seconds === 0 && date !== '') return date;
  const parts = [
    [Math.trunc(seconds / 3600), 'hour'],
    [Math.trunc(seconds / 60) % 60, 'minute'],
    [seconds % 60, 'second'],
  ] as const;
  const clock = parts.flatMap(([count, unit]) => (count === 0 ? [] : [counted(count, unit)])).join(' ');
  return `${date}${counted(seconds, 'second')}${Math.abs(seconds) < 60 ? '' : ` (${clock})`}`;
}

function counted(count: number, unit: string, width = 0): string {
  return `${String(count).padStart(width)} ${unit}${count === 1 ? '' : 's'}`;
}
