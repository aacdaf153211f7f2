import type { MultiaddrConnection } from '@libp2p/interface';

/** Maximum bytes accepted before authentication. A handshake needs less than 1 KiB. */
const MAX_BYTES = 64 * 1024;
/** Maximum messages sent before authentication. A handshake needs three, but libp2p sets no limit. */
const MAX_REPLIES = 16;
/** Maximum unauthenticated connections from one host. It leaves some of libp2p's 256 to the other hosts. */
const MAX_PER_HOST = 200;
/** The most handshake messages in one turn of the event loop, and the part by which they may lengthen it. */
const MAX_PER_TURN = 16;
const TURN_SHARE = 0.25;

interface Receiving {
  onData(data: Uint8Array): void;
}

/**
 * Bounds the work for inbound connections that are not authenticated yet (rule 25). Each turn of the event loop
 * processes the data of only one such connection, so that a burst of handshakes does not delay heartbeats. Turns that
 * are long for other reasons process more, because a busy node would otherwise let all handshakes time out.
 */
export class HandshakeLimits {
  /** One function per connection that delivers its buffered data, in order of arrival. */
  readonly #ready = new Set<() => void>();
  readonly #releases = new WeakMap<MultiaddrConnection, () => void>();
  /** The host of each open connection that is not authenticated yet. */
  readonly #hosts = new Map<MultiaddrConnection, string | undefined>();
  #isScheduled = false;

  /** Applies the limits to a new connection. Returns false if its host has too many already. */
  restrict(connection: MultiaddrConnection): boolean {
    const host = connection.remoteAddr.getComponents()[0]?.value;
    if ([...this.#hosts.values()].filter((each) => each === host).length >= MAX_PER_HOST) return false;
    this.#hosts.set(connection, host);
    connection.addEventListener('close', () => this.#hosts.delete(connection), { once: true });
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
    return true;
  }

  /** Lifts the limits from a connection whose peer is authenticated. */
  release(connection: MultiaddrConnection): void {
    this.#releases.get(connection)?.();
    this.#releases.delete(connection);
    this.#hosts.delete(connection);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#ready.size === 0) return;
    this.#isScheduled = true;
    const sinceMs = performance.now();
    let untilMs: number | undefined;
    // Each delivery has its own callback, after which Node runs the promise callbacks that do the handshake's work.
    const next = () => {
      const nowMs = performance.now();
      if (untilMs !== undefined && nowMs >= untilMs) return;
      untilMs ??= nowMs + TURN_SHARE * (nowMs - sinceMs);
      const [deliver] = this.#ready;
      if (deliver) this.#ready.delete(deliver);
      deliver?.();
    };
    for (let count = 0; count < MAX_PER_TURN; count++) setImmediate(next);
    setImmediate(() => {
      this.#isScheduled = false;
      this.#schedule();
    });
  }
}
