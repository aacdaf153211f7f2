import { RESIDENT_ACTION } from '@holdfast/protocol';

/** Returns true in an agent's resident process, which normally outlives the action. */
export function isResident(): boolean {
  return process.argv[2] === RESIDENT_ACTION;
}
