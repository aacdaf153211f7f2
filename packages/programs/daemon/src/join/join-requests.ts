import { HoldfastError } from '@holdfast/model';
import { type ApiResponse, errorResponse, isContact, type JoinRequest } from '@holdfast/protocol';

/** Decodes a joiner's request. @throws HoldfastError FRAME_MALFORMED */
function decodeJoinRequest(bytes: Uint8Array): JoinRequest {
  const value = parse(bytes);
  if (!isContact(value)) throw new HoldfastError('FRAME_MALFORMED', { problem: 'not a join request' });
  const { name, peerId, addresses, featureLevel }: Partial<JoinRequest> & typeof value = value;
  if (typeof featureLevel !== 'number')
    throw new HoldfastError('FRAME_MALFORMED', { problem: 'no feature level' });
  return { name, peerId, addresses, featureLevel };
}

/** Decodes the response to a join request. @throws HoldfastError FRAME_MALFORMED */
export function decodeJoinResponse(bytes: Uint8Array): ApiResponse {
  const value = parse(bytes) as Partial<ApiResponse> | null;
  if (typeof value?.ok !== 'boolean')
    throw new HoldfastError('FRAME_MALFORMED', { problem: 'not a join response' });
  return value as ApiResponse;
}

/** Encodes a request or response as UTF-8 JSON. */
export function encodeJson(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** Handles a join request. Catalogue errors are returned to the joiner as error responses. */
export async function handleJoinRequest(
  bytes: Uint8Array,
  admit: (request: JoinRequest) => Promise<ApiResponse>,
): Promise<Uint8Array> {
  try {
    return encodeJson(await admit(decodeJoinRequest(bytes)));
  } catch (error) {
    if (error instanceof HoldfastError) return encodeJson(errorResponse(error));
    throw error;
  }
}

function parse(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    throw new HoldfastError('FRAME_MALFORMED', { problem: 'not JSON' });
  }
}
