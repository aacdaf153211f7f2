import type { OperationRecord } from '@holdfast/model';

const ZERO = 48;

/** Returns the exit code that was expected of a recorded operation, or -1 if the record does not have it. */
export function expectedRc(record: OperationRecord): number {
  let key = record.transitionKey;
  let from = 0;
  if (key === undefined) {
    // The transition magic has the form `status:rc;key`, and the key contains no semicolon.
    key = record.transitionMagic;
    if (key === undefined) return -1;
    from = key.indexOf(';') + 1;
    if (from === 0) return -1;
    const end = key.indexOf(';', from);
    if (end >= 0) key = key.slice(0, end);
  }
  // The transition key has the form `action:transition:expected:uuid`.
  const transition = key.indexOf(':', from);
  const expected = transition < 0 ? -1 : key.indexOf(':', transition + 1);
  const uuid = expected < 0 ? -1 : key.indexOf(':', expected + 1);
  if (uuid < 0) return -1;
  // Fast path: the code is nearly always one digit, and there may be tens of thousands of records.
  const digit = uuid === expected + 2 ? key.charCodeAt(expected + 1) - ZERO : -1;
  if (digit >= 0 && digit <= 9) return digit;
  const value = Number(key.slice(expected + 1, uuid));
  return Number.isInteger(value) ? value : -1;
}
