import { HoldfastError } from '@holdfast/model';

/** Parses a JSON object received from a peer. @throws HoldfastError FRAME_MALFORMED */
export function readPeerObject(bytes: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    if (typeof value === 'object' && value !== null) return value as Readonly<Record<string, unknown>>;
  } catch {
    // Invalid JSON is reported below, like any other value that is not an object.
  }
  throw malformed('not a JSON object');
}

export function isStringArray(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}

export function malformed(problem: string): HoldfastError {
  return new HoldfastError('FRAME_MALFORMED', { problem });
}
