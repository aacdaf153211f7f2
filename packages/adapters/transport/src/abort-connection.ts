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
