import { codec, HoldfastError } from '@holdfast/model';
import {
  type ApiResponse,
  type DaemonView,
  errorResponse,
  isContact,
  JOIN_PROTOCOL,
  type JoinRequest,
} from '@holdfast/protocol';
import { decodeJson, encodeJson } from '../peers/peer-json.ts';
import type { PeerNetwork } from '../peers/peer-network.ts';

/** Decodes a joiner's request. @throws HoldfastError FRAME_MALFORMED */
function decodeJoinRequest(bytes: Uint8Array): JoinRequest {
  const value = decodeJson(bytes, codec.anything);
  if (!isContact(value)) throw new HoldfastError('FRAME_MALFORMED', { problem: 'not a join request' });
  const { name, peerId, addresses, featureLevel }: Partial<JoinRequest> & typeof value = value;
  if (typeof featureLevel !== 'number')
    throw new HoldfastError('FRAME_MALFORMED', { problem: 'no feature level' });
  return { name, peerId, addresses, featureLevel };
}

/** Decodes the response to a join request. @throws HoldfastError FRAME_MALFORMED */
export function decodeJoinResponse(bytes: Uint8Array): ApiResponse {
  const value = decodeJson(bytes, codec.anything) as Partial<ApiResponse> | null;
  if (typeof value?.ok !== 'boolean')
    throw new HoldfastError('FRAME_MALFORMED', { problem: 'not a join response' });
  return value as ApiResponse;
}

/** Passes the requests of invited joiners to the node core. */
export function offerJoin(network: PeerNetwork, send: DaemonView['request']): void {
  network.services.offerBytes(JOIN_PROTOCOL, async (bytes, from) => {
    const joiner = network.peer(from);
    if (joiner?.role !== 'joiner')
      return encodeJson(errorResponse(new HoldfastError('UNKNOWN_PEER', { peer: from })));
    return handleJoinRequest(bytes, (joining) =>
      send({ kind: 'join', ticketPeerId: joiner.peerId, ...joining }),
    );
  });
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
