import { HoldfastError } from '@holdfast/model';
import type { ApiResponse } from '@holdfast/protocol';

/** Builds an error response from a code in the error catalogue. */
export function refusal(code: HoldfastError['code'], details: HoldfastError['details'] = {}): ApiResponse {
  return { ok: false, error: new HoldfastError(code, details).toJSON() };
}

/** Runs a check or query that changes nothing. An exception then fails only the request. */
export function orInternalError<T extends ApiResponse | undefined>(work: () => T): T | ApiResponse {
  try {
    return work();
  } catch (error) {
    return refusal('ASSERTION', { problem: error instanceof Error ? error.message : String(error) });
  }
}
