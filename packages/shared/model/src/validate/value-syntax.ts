import { parseBoolean } from '../values/boolean.ts';
import { formatDuration, fractionalDurationMs } from '../values/duration.ts';
import { parseScore } from '../values/score.ts';

/**
 * The duration syntax allowed in a stored configuration; `parseDurationMs` accepts more. It must not change: nodes of
 * all versions check it when applying a change, and would diverge if one rejected what another accepted.
 */
const STORED_NUMBER = /^\+?\d+\s*(?:us|usec|ms|msec|s|sec|m|min|h|hr|d)?$/i;
const STORED_ISO = /^P(?=T?\d)(?:\d+Y)?(?:\d+M)?(?:\d+W)?(?:\d+D)?T?(?:\d+H)?(?:\d+M)?(?:\d+S)?$/i;

/** Returns why a string is not a valid duration, suggesting a valid spelling if the intent is clear. */
function durationProblem(text: string): string | undefined {
  if (STORED_NUMBER.test(text.trim()) || STORED_ISO.test(text.trim())) return undefined;
  const ms = fractionalDurationMs(text);
  return `is not a duration (such as ${ms === undefined ? '30s or 2min' : formatDuration(ms)})`;
}

/** The value type of a known attribute. An array lists the allowed values. */
export type ValueType =
  'boolean' | 'score' | 'integer' | 'duration' | 'positive-duration' | 'text' | 'version' | readonly string[];

/** Returns why a value is not of the given type, or undefined if it is valid. */
export function valueProblem(value: string, type: ValueType): string | undefined {
  if (value === '#default') return undefined;
  switch (type) {
    case 'text':
    case 'version':
      return undefined;
    case 'boolean':
      return parseBoolean(value) === undefined ? 'is not a boolean (true or false)' : undefined;
    case 'score':
      // A fractional part is truncated, as in Pacemaker.
      return parseScore(value.replace(/\.\d+$/, '')) === undefined
        ? 'is not a score (a number, INFINITY or -INFINITY)'
        : undefined;
    case 'integer':
      return /^[+-]?\d+$/.test(value.trim()) ? undefined : 'is not an integer';
    case 'positive-duration':
      return durationProblem(value);
    case 'duration':
      // Negative durations are accepted, because they either have a special meaning or are harmless.
      return /^-\d+[a-z]*$/i.test(value.trim()) ? undefined : durationProblem(value);
    default:
      return type.some((each) => each.toLowerCase() === value.trim().toLowerCase())
        ? undefined
        : `is not one of ${type.join(', ')}`;
  }
}
