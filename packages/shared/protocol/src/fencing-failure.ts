import type { ErrorDetails } from '@holdfast/model';

/** Returns the details of `FENCING_FAILED`. Its usual hint, `node confirm`, is refused for an online node. */
export function fencingFailure(node: string, problem: string, isOnline: boolean): ErrorDetails {
  return { node, problem, ...(isOnline && { hint: 'configure or repair a fence device, and try again' }) };
}
