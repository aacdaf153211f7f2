import type { HistoryEvent } from '@holdfast/protocol';
import { durationText } from '@holdfast/text';

/** A line of the history, with a key that is equal for its repetitions. */
export interface Line {
  readonly text: string;
  readonly key: string;
  readonly atMs: number;
}

/** What differs between repetitions: durations, terms, incarnations, timestamps, and long numbers such as pids. */
const VARYING = new RegExp(
  [
    String.raw`\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d[\d.,]*`,
    String.raw`\((?:term|incarnation) \d+\)`,
    String.raw`(?<![\w.-])(?:\d+ h \d+ min|\d+ min \d+ s|[\d.]+ ?(?:ms|s|min)|\d{4,})(?![\w-])`,
  ].join('|'),
  'g',
);

/** Returns a text without the parts that differ between its repetitions. */
export function repeatKey(text: string): string {
  return text.replace(VARYING, '');
}

/** Returns the line for an event. A command repeats only if it is the same in every character. */
export function lineOf({ event, atMs }: HistoryEvent, text: string): Line {
  return { text, key: event === 'audit' ? text : repeatKey(text), atMs };
}

/** Returns each line once, in the order of first occurrence, with the number and the time span of its repetitions. */
export function foldRepeats(lines: readonly Line[]): string[] {
  return [...Map.groupBy(lines, ({ key }) => key).values()].map((same) => {
    const [first, last] = [same[0] as Line, same.at(-1) as Line];
    if (same.length === 1) return first.text;
    return `${first.text}, ${same.length} times in ${durationText(Math.abs(last.atMs - first.atMs))}`;
  });
}
