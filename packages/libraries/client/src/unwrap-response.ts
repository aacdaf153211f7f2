import { CATALOGUE, type ErrorCode, HoldfastError } from '@holdfast/model';
import type { ApiError, ApiResponse } from '@holdfast/protocol';

/** Returns the value in the body of a response. @throws HoldfastError the error in it, or REQUEST_INVALID */
export function unwrap(text: string): unknown {
  let response: ApiResponse;
  try {
    response = JSON.parse(text) as ApiResponse;
  } catch {
    throw new HoldfastError('REQUEST_INVALID', { problem: 'the response is not valid JSON' });
  }
  if (response.ok) return response.value;
  throw toHoldfastError(response.error);
}

/** Converts an API error. An unknown code from a newer daemon is wrapped so that its message is kept. */
function toHoldfastError(error: ApiError): HoldfastError {
  if (Object.hasOwn(CATALOGUE, error.code))
    return new HoldfastError(error.code as ErrorCode, error.details, undefined, error.findings);
  return new HoldfastError('REQUEST_INVALID', { problem: `${error.code}: ${error.message}` });
}
