import type { Connection } from '@libp2p/interface';

/** Aborts a connection. Tries twice, because if the socket is gone the muxer throws on the first attempt only. */
export function abortConnection(connection: Connection, reason: Error): void {
  try {
    connection.abort(reason);
  } catch {
    try {
      connection.abort(reason);
    } catch {
      // The socket is already closed, so there is nothing left to abort.
    }
  }
}

/**
 * Returns a function that sends a yamux ping, which the peer answers after it has received everything sent before.
 *
 * This is the only use of a private member of libp2p: `ping` is public, but a connection does not expose its muxer. No
 * public call replaces it, because yamux's keep-alive and libp2p's connection monitor can only close a connection after
 * a fixed time, and would do that to a peer that is merely busy.
 * @throws TypeError if a new version of libp2p keeps the muxer elsewhere
 */
export function pingOf(connection: Connection): () => Promise<unknown> {
  const { muxer } = connection as { muxer?: { ping?(): Promise<number> } };
  if (!muxer?.ping) throw new TypeError('libp2p has changed: a connection has no muxer with a ping method');
  return muxer.ping.bind(muxer);
}
