import { privateAttribute } from '@holdfast/model';
import type { ReplicatedState } from './replicated-state.ts';

/** Node attribute in which a voter reports whether it reaches the object store: `REACHED`, or the error. */
export const STORE_ATTRIBUTE = privateAttribute('witness-object');
/** The value of `STORE_ATTRIBUTE` while the object store responds. */
export const REACHED = 'reached';

/** Returns the object store error that a voter has reported, or undefined if it has reported none. */
export function objectStoreErrorOf({ attributes }: ReplicatedState, voter: string): string | undefined {
  const reported = attributes.of(voter)[STORE_ATTRIBUTE];
  return reported === REACHED ? undefined : reported;
}

export function reachesObjectStore({ attributes }: ReplicatedState, voter: string): boolean {
  return attributes.of(voter)[STORE_ATTRIBUTE] === REACHED;
}
