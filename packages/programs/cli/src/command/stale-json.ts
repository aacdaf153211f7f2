import type { Staleness } from '@holdfast/admin';

/**
 * Adds the field `stale` to the JSON output of a command: to the object, or to each object of a list. Any other output
 * has no place for it, and becomes the field `result` of a new object.
 * @param keepsList whether an empty list stays one, as for a command that has always answered without a leader
 */
export function withStaleness(json: unknown, stale: Staleness, keepsList: boolean): unknown {
  if (isObject(json)) return { ...json, stale };
  const isList = Array.isArray(json) && json.every(isObject) && (json.length > 0 || keepsList);
  return isList ? json.map((each) => ({ ...each, stale })) : { stale, result: json };
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
