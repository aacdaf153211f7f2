import type { DateExpression } from '../configuration/rule.ts';
import { addUnits, type DurationUnit } from './calendar.ts';
import { dateSpecParts, parseTime, writtenOffset } from './parse-time.ts';
import type { RuleContext } from './rule-context.ts';

/** The position of the current time relative to a date expression, or `unclear` if it is invalid. */
export type DatePosition = 'before' | 'within' | 'after' | 'unclear';

/**
 * Evaluates a date expression (Pacemaker Explained, "Date/Time Expressions"). `in_range` includes both ends, while `gt`
 * and `lt` are strict. Start and end times are reported to `nextChange`. A `date_spec` reports no times, because
 * Pacemaker notices it only at its periodic recheck and the graph's `recheck-by` must match Pacemaker's.
 */
export function datePosition(expression: DateExpression, context: RuleContext): DatePosition {
  const now = context.nowSeconds;
  const start = readTime(expression.start, context);
  switch ((expression.operation ?? 'in_range').toLowerCase()) {
    case 'gt':
      if (start === undefined) return 'unclear';
      if (now > start) return 'within';
      context.nextChange?.(start + 1);
      return 'before';
    case 'lt': {
      const end = readTime(expression.end, context);
      if (end === undefined) return 'unclear';
      if (now >= end) return 'after';
      context.nextChange?.(end);
      return 'within';
    }
    case 'in_range':
      return inRange(start, rangeEnd(expression, start, context), context);
    case 'date_spec':
      return expression.dateSpec === undefined ? 'unclear' : dateSpecPosition(expression.dateSpec, context);
    default:
      return 'unclear';
  }
}

function readTime(text: string | undefined, context: RuleContext): number | undefined {
  return text === undefined ? undefined : parseTime(text, context.nowSeconds, context.utcOffsetSeconds);
}

const UNITS: readonly DurationUnit[] = ['years', 'months', 'weeks', 'days', 'hours', 'minutes', 'seconds'];

function rangeEnd(
  expression: DateExpression,
  start: number | undefined,
  context: RuleContext,
): number | undefined {
  if (expression.end !== undefined || expression.duration === undefined || start === undefined) {
    return readTime(expression.end, context);
  }
  // Months and years are added in the time zone in which the start is written.
  const offset = writtenOffset(expression.start ?? '', context.utcOffsetSeconds);
  let end = start + offset;
  for (const unit of UNITS) {
    const text = expression.duration[unit];
    if (text !== undefined && /^[+-]?\d{1,9}$/.test(text.trim())) end = addUnits(end, unit, Number(text));
  }
  return end - offset;
}

function inRange(start: number | undefined, end: number | undefined, context: RuleContext): DatePosition {
  const now = context.nowSeconds;
  if (start === undefined && end === undefined) return 'unclear';
  if (start !== undefined && now < start) {
    context.nextChange?.(start);
    return 'before';
  }
  if (end === undefined) return 'within';
  if (now > end) return 'after';
  context.nextChange?.(end + 1);
  return 'within';
}

/**
 * Evaluates a `date_spec` in local time. Each field is a number (`9`) or a range (`9-17`, `9-`, `-17`), and all must
 * match. If several fields do not match, the largest unit decides between `before` and `after`.
 */
function dateSpecPosition(spec: Readonly<Record<string, string>>, context: RuleContext): DatePosition {
  const parts = dateSpecParts(context.nowSeconds + (context.utcOffsetSeconds ?? 0));
  for (const [field, value] of Object.entries(parts)) {
    const range = spec[field];
    const position = range === undefined ? 'within' : numberPosition(range, value);
    if (position !== 'within') return position;
  }
  return 'within';
}

function numberPosition(range: string, value: number): DatePosition {
  const match = /^\s*(\d*)\s*(-?)\s*(\d*)\s*$/.exec(range);
  if (!match) return 'unclear';
  const [, low = '', dash = '', high = ''] = match;
  const last = dash === '' ? low : high;
  if (low === '' && last === '') return 'unclear';
  if (low !== '' && value < Number(low)) return 'before';
  return last !== '' && value > Number(last) ? 'after' : 'within';
}
