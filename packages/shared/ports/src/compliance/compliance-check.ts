import { AssertionFailure, assert } from '../assert.ts';

/** A contract test that every implementation of a port must pass. It works in any test runner. */
export interface ComplianceCheck {
  /** A sentence that states the required behaviour. */
  readonly name: string;
  readonly run: () => Promise<void>;
}

/** Compares two values as JSON, ignoring key order. @throws AssertionFailure if they differ */
export function expectSame(actual: unknown, expected: unknown, what: string): void {
  const found = canonical(actual);
  const wanted = canonical(expected);
  assert(found === wanted, `${what}: expected ${wanted}, found ${found}`);
}

/** Returns the reason for which a promise rejects. @throws AssertionFailure if it resolves */
export async function expectRejection(promise: Promise<unknown>, what: string): Promise<unknown> {
  let value: unknown;
  try {
    value = await promise;
  } catch (error) {
    return error;
  }
  throw new AssertionFailure(`${what}: expected a rejection, found ${canonical(value)}`);
}

function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) => {
    if (typeof inner !== 'object' || inner === null || Array.isArray(inner)) return inner;
    return Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
