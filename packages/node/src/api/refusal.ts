import { HoldfastError } from '@holdfast/model';
import type { ApiResponse } from '@holdfast/protocol';

/** Builds an error response from a code in the error catalogue. */
export function refusal(code: HoldfastError['code'], details: HoldfastError['details'] = {}): ApiResponse {
  return { ok: false, error: new HoldfastError(code, details).toJSON() };
}
