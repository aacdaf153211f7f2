import { HoldfastError } from '@holdfast/model';
import type { CommandOutcome } from '@holdfast/protocol/log';

/** Outcome of an entry that took effect or was a no-op. */
export const DONE: CommandOutcome = { ok: true, value: null };
/** Outcome of a stale entry, whose subject has changed since it was proposed. */
export const VOID: CommandOutcome = { ok: true, value: 'void' };

/** Returns the outcome of a rejected entry, with an error for its proposer. */
export function refuse(code: HoldfastError['code'], details: HoldfastError['details']): CommandOutcome {
  return failed(new HoldfastError(code, details));
}

/** Returns the outcome of a rejected entry from an existing error. */
export function failed(error: HoldfastError): CommandOutcome {
  return { ok: false, error: error.toJSON() };
}
