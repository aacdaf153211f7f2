import type { MultiaddrConnection } from '@libp2p/interface';

/** Maximum bytes accepted before authentication. A handshake needs less than 1 KiB. */
const MAX_BYTES = 64 * 1024;
/** Maximum messages sent before authentication. A handshake needs three, but libp2p sets no limit. */
const MAX_REPLIES = 16;

interface Receiving {
  onData(data: Uint8Array): void;
}

/**
 * Bounds the work for inbound connections that are not authenticated yet (rule 25). Each turn of the event loop
 * processes the data of only one such connection, so that a burst of handshakes does not delay heartbeats.
 */
export class HandshakeLimits {
  /** One function per connection that delivers its buffered data, in order of arrival. */
  readonly #ready = new Set<() => void>();
  readonly #releases = new WeakMap<MultiaddrConnection, () => void>();
  #isScheduled = false;

  restrict(connection: MultiaddrConnection): void {
    const receiving = connection as unknown as Receiving;
    const onData = receiving.onData.bind(connection);
    const send = connection.send.bind(connection);
    const received: Uint8Array[] = [];
    let [bytes, replies] = [0, 0];
    const deliver = (): void => {
      if (received.length > 0) onData(Buffer.concat(received.splice(0)));
    };
    receiving.onData = (data) => {
      bytes += data.byteLength;
      if (bytes > MAX_BYTES) return connection.abort(new Error('too many bytes before authentication'));
      received.push(data);
      this.#ready.add(deliver);
      this.#schedule();
    };
    connection.send = (data) => {
      // Sending on an aborted connection throws, which stops the protocol negotiation.
      if (++replies > MAX_REPLIES) connection.abort(new Error('too many messages before authentication'));
      return send(data);
    };
    this.#releases.set(connection, () => {
      receiving.onData = onData;
      connection.send = send;
      deliver();
    });
  }

  /** Lifts the limits from a connection whose peer is authenticated. */
  release(connection: MultiaddrConnection): void {
    this.#releases.get(connection)?.();
    this.#releases.delete(connection);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#ready.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      const [deliver] = this.#ready;
      if (deliver) this.#ready.delete(deliver);
      this.#schedule();
      deliver?.();
    });
  }
}
