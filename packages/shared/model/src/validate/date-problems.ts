import type { DateExpression } from '../configuration/rule.ts';
import { parseTime } from '../rules/parse-time.ts';

/** The lowest and the highest value that each field of a `date_spec` can have. */
const FIELDS: ReadonlyMap<string, readonly [number, number]> = new Map([
  ['years', [1, 9999]],
  ['months', [1, 12]],
  ['monthdays', [1, 31]],
  ['hours', [0, 23]],
  ['minutes', [0, 59]],
  ['seconds', [0, 59]],
  ['yeardays', [1, 366]],
  ['weekyears', [1, 9999]],
  ['weeks', [1, 53]],
  ['weekdays', [1, 7]],
]);

/** Describes the values of a date condition that its evaluation ignores, or that no time can match. */
export function dateProblems({ start, end, duration = {}, dateSpec = {} }: DateExpression): string[] {
  const problems = Object.entries({ start, end }).flatMap(([name, text]) =>
    text === undefined || parseTime(text) !== undefined
      ? []
      : `${name}=${text} is not a time: write one such as "2030-01-31 02:00"`,
  );
  const [from, until] = [parseTime(start ?? ''), parseTime(end ?? '')];
  if (from !== undefined && until !== undefined && until < from)
    problems.push(`the range from ${start} to ${end} ends before it starts`);
  for (const [unit, text] of Object.entries(duration))
    if (unit !== 'id' && !/^[+-]?\d{1,9}$/.test(text.trim()))
      problems.push(`${unit}=${text} is not a whole number`);
  for (const [field, text] of Object.entries(dateSpec))
    if (field !== 'id') problems.push(...fieldProblems(field, text));
  return problems;
}

function fieldProblems(field: string, text: string): string[] {
  const limits = FIELDS.get(field);
  if (!limits) return [`${field}=${text} is ignored: the fields are ${[...FIELDS.keys()].join(', ')}`];
  const [least, most] = limits;
  const [, low = '', dash = '', high = ''] = /^\s*(\d*)\s*(-?)\s*(\d*)\s*$/.exec(text) ?? [];
  const last = dash === '' ? low : high;
  const canMatch =
    low + last !== '' && Math.max(least, Number(low || least)) <= Math.min(most, Number(last || most));
  return canMatch
    ? []
    : [`${field}=${text} never matches: write a number or a rising range within ${least}-${most}`];
}
