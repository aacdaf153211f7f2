import { type ErrorCode, HoldfastError } from '@holdfast/model';
import type { ApiResponse } from './control.ts';

/** Converts a catalogue error to an API response. */
export function errorResponse(error: HoldfastError): ApiResponse {
  const { code, message, why, action, details, findings } = error.toJSON();
  return { ok: false, error: { code, message, why, action, details, ...(findings && { findings }) } };
}

/** Returns the value of a response from this version. @throws HoldfastError its error */
export function responseValue(response: ApiResponse): unknown {
  if (response.ok) return response.value;
  const { code, details, findings } = response.error;
  throw new HoldfastError(code, details, undefined, findings);
}

/** Returns the HTTP status of a catalogue error, for proxies and humans. Clients use the code in the body. */
export function httpStatus(code: ErrorCode): number {
  switch (code) {
    case 'REQUEST_TOO_LARGE':
    case 'CONFIG_TOO_LARGE':
      return 413;
    case 'SIGN_IN_REFUSED':
      return 401;
    case 'ACCESS_DENIED':
      return 403;
    case 'NO_SUCH_OBJECT':
      return 404;
    case 'CONFIG_CONFLICT':
    case 'ALREADY_A_MEMBER':
      return 409;
    case 'TOO_MANY_REQUESTS':
    case 'NO_QUORUM':
    case 'NO_LEADER':
    case 'NOT_A_MEMBER':
    case 'MEMBER_STARTING':
    case 'STATE_INCOMPLETE':
      return 503;
    case 'TIMEOUT':
      return 504;
    default:
      return new HoldfastError(code).exitCode === 1 ? 500 : 400;
  }
}
