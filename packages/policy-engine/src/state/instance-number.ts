import type { ResourceInstance } from './resource-instance.ts';

const ZERO = 48;

/** Returns the number in an instance's id. Parsed by hand, because sorting calls this often. */
export function instanceNumber(instance: ResourceInstance): number {
  if (instance.replica !== undefined) return instance.replica.offset;
  const { id } = instance;
  const from = id.lastIndexOf(':') + 1;
  if (from === 0 || from === id.length) return 0;
  let number = 0;
  for (let at = from; at < id.length; at++) {
    const digit = id.charCodeAt(at) - ZERO;
    if (digit < 0 || digit > 9) return 0;
    number = number * 10 + digit;
  }
  return number;
}
