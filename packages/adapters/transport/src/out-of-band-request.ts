import type { TransportPeer } from '@holdfast/ports';
import type { Identity } from './identity.ts';
import { type Dialer, makeLibp2pNode } from './libp2p-node.ts';
import { NodeGossip } from './node-gossip.ts';
import { toMultiaddr } from './peer-address.ts';
import { sendRequest } from './request-streams.ts';
import { TRANSPORT_LIMITS, TRANSPORT_TIMING } from './transport-options.ts';

/** One request to be sent to several peers over temporary connections. */
export interface OutOfBandRequest {
  readonly identity: Identity;
  readonly peers: readonly TransportPeer[];
  readonly protocol: string;
  readonly bytes: Uint8Array;
  readonly timeoutMs: number;
}

/**
 * Sends a request to peers over temporary connections, which do not disturb links that another process holds under the
 * same identity. Returns the responses that arrive in time; peers that fail to respond are omitted.
 */
export async function requestOutOfBand(request: OutOfBandRequest): Promise<readonly Uint8Array[]> {
  const { identity, peers, timeoutMs } = request;
  const gossip = new NodeGossip({
    topics: [],
    limits: TRANSPORT_LIMITS,
    isMember: () => false,
    onGossip: () => undefined,
  });
  const parts = { gater: {}, gossip, timing: TRANSPORT_TIMING };
  const { libp2p, dialer } = await makeLibp2pNode({ identity, listen: [] }, parts);
  await libp2p.start();
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(new Error('timed out waiting for a response')), timeoutMs);
  try {
    const results = await Promise.allSettled(
      peers.map(({ peerId, addresses }) =>
        Promise.any(
          addresses.map((address) =>
            dialAndRequest(dialer, request, toMultiaddr(address, peerId), abort.signal),
          ),
        ),
      ),
    );
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  } finally {
    clearTimeout(timer);
    abort.abort(new Error('done'));
    await libp2p.stop();
  }
}

async function dialAndRequest(
  dialer: Dialer,
  { protocol, bytes }: OutOfBandRequest,
  address: ReturnType<typeof toMultiaddr>,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const connection = await dialer.dial(address, { signal });
  return sendRequest(connection, { protocol, bytes, signal }, TRANSPORT_LIMITS);
}
