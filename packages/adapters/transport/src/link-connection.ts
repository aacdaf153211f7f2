import { encodeFrame, FrameDecoder, frameMalformed } from '@holdfast/protocol';
import type { Connection, Stream, StreamMessageEvent } from '@libp2p/interface';
import { abortConnection } from './abort-connection.ts';
import { type DatagramOffer, readOffer } from './datagram-cipher.ts';
import { pingOf, receiptClockOf } from './muxer.ts';
import { MAX_LINKS, type TransportLimits } from './transport-options.ts';

const MEASUREMENT_INTERVAL_MS = 10_000;

/** Callbacks from a `LinkConnection` to its owner. */
export interface LinkConnectionEvents {
  /** Called first, when the peer's hello identifies the link. */
  readonly onHello: (connection: LinkConnection, link: number) => void;
  readonly onFrame: (connection: LinkConnection, payload: Uint8Array) => void;
  /** Called once. The reason is undefined if either side closed the connection cleanly. */
  readonly onClosed: (connection: LinkConnection, reason: Error | undefined) => void;
}

/** An authenticated connection that serves one link over a long-lived stream. Each side first sends a hello. */
export class LinkConnection {
  readonly connection: Connection;
  /** What the peer's hello and this side's said about their datagrams. */
  peerOffer: DatagramOffer | undefined;
  ownOffer: DatagramOffer | undefined;
  readonly #stream: Stream;
  readonly #ping: () => Promise<unknown>;
  readonly #anyReceivedMs: () => number;
  readonly #decoder: FrameDecoder;
  readonly #limits: TransportLimits;
  readonly #events: LinkConnectionEvents;
  /** Frames from this turn of the event loop that have not been passed to the stream yet. */
  #buffered: Uint8Array[] = [];
  #bufferedBytes = 0;
  #helloSeen = false;
  #closed = false;
  #closedBy: Error | undefined;
  #lastReceivedMs = performance.now();
  /** The last time the send queue drained or became non-empty. */
  #progressMs = 0;
  /** The last time the send queue drained. */
  #drainedMs = Number.NEGATIVE_INFINITY;
  /** Time of the oldest send since data was last received; undefined if there is none. */
  #unansweredMs: number | undefined;
  #pingSentMs = Number.NEGATIVE_INFINITY;
  #isPingPending = false;
  #nextMeasurementMs = 0;
  roundTripMs: number | undefined;

  constructor(connection: Connection, stream: Stream, limits: TransportLimits, events: LinkConnectionEvents) {
    this.connection = connection;
    this.#stream = stream;
    this.#ping = pingOf(stream);
    this.#anyReceivedMs = receiptClockOf(stream);
    this.#limits = limits;
    this.#events = events;
    this.#decoder = new FrameDecoder(limits.maxFrameBytes);
    stream.addEventListener('message', (event) => this.#onBytes(event));
    stream.addEventListener('drain', () => {
      this.#drainedMs = performance.now();
      this.#progressMs = this.#drainedMs;
      this.#unansweredMs = undefined;
    });
    stream.addEventListener('remoteCloseWrite', () => this.close());
    stream.addEventListener('close', (event) => this.#onClosed(event.error));
    connection.addEventListener('close', (event) => this.#onClosed(event.error));
  }

  sendHello(link: number, datagrams: DatagramOffer): void {
    this.ownOffer = datagrams;
    this.#write(Buffer.from(JSON.stringify({ version: 1, link, datagrams })));
  }

  /**
   * Queues a frame; frames from one turn of the event loop are written together. Returns false if the frame was dropped
   * because the connection is closed, the frame is too large or the queue is full.
   */
  send(payload: Uint8Array): boolean {
    if (this.#closed || payload.length > this.#limits.maxFrameBytes) return false;
    const waiting = this.queuedBytes;
    if (waiting > 0 && waiting + payload.length > this.#limits.maxQueuedBytes) return false;
    if (waiting === 0) this.#progressMs = performance.now();
    this.#unansweredMs ??= performance.now();
    return this.#write(payload);
  }

  get queuedBytes(): number {
    return this.#closed ? 0 : this.#stream.writeBufferLength + this.#bufferedBytes;
  }

  silentMs(nowMs: number): number {
    return nowMs - this.#lastReceivedMs;
  }

  /** Like `silentMs`, but for the whole connection. On a slow path, a request or gossip can crowd out the frames. */
  quietMs(nowMs: number): number {
    return nowMs - this.#anyReceivedMs();
  }

  /** Returns whether queued data has made no progress for `stuckMs`. */
  isStuck(nowMs: number, stuckMs: number): boolean {
    return this.queuedBytes > 0 && nowMs - this.#progressMs > stuckMs;
  }

  /** Returns whether frames were sent and nothing has been received for `stallMs` since. */
  isStalled(nowMs: number, stallMs: number): boolean {
    return this.#unansweredMs !== undefined && nowMs - this.#unansweredMs > stallMs;
  }

  /** Pings the peer to confirm that earlier data has arrived, at most once per `everyMs`. */
  ping(nowMs: number, everyMs: number): void {
    if (this.#isPingPending || this.#closed || nowMs - this.#pingSentMs < everyMs) return;
    this.#pingSentMs = nowMs;
    this.#isPingPending = true;
    this.#ping().then(
      () => {
        this.#isPingPending = false;
      },
      // The connection has closed.
      () => undefined,
    );
  }

  /** Updates `roundTripMs` about every ten seconds. Unlike `ping`, it has no effect on the choice of a link. */
  measureRoundTrip(): void {
    const sentMs = performance.now();
    // yamux would answer with the result of the pending ping, which was sent earlier.
    if (this.#isPingPending || sentMs < this.#nextMeasurementMs) return;
    this.#nextMeasurementMs = Number.POSITIVE_INFINITY;
    this.#ping().then(
      () => {
        this.roundTripMs = performance.now() - sentMs;
        // The jitter spreads the pings of a large cluster over time.
        this.#nextMeasurementMs = performance.now() + MEASUREMENT_INTERVAL_MS * (0.5 + Math.random());
      },
      () => undefined,
    );
  }

  /**
   * Returns whether a ping has gone unanswered for `forMs`, which indicates a path that drops all traffic in one
   * direction, or all large packets. Time in which the send queue was still draining does not count.
   * @param receivedAtMs when the peer last sent anything on any link, since a busy peer replies late on all of them
   */
  isPingOverdue(receivedAtMs: number, forMs: number): boolean {
    return this.#isPingPending && receivedAtMs - Math.max(this.#pingSentMs, this.#drainedMs) > forMs;
  }

  /** Aborts the connection without waiting for the peer. */
  close(reason?: Error): void {
    if (this.#closed) return;
    this.#closedBy = reason;
    abortConnection(this.connection, reason ?? new Error('the link was closed'));
    this.#onClosed(reason);
  }

  #write(payload: Uint8Array): boolean {
    try {
      const frame = encodeFrame(payload, this.#limits.maxFrameBytes);
      if (this.#bufferedBytes === 0) queueMicrotask(() => this.#flush());
      this.#buffered.push(frame);
      this.#bufferedBytes += frame.length;
      return true;
    } catch (error) {
      this.close(error as Error);
      return false;
    }
  }

  /** Writes the buffered frames together, as each write costs an encryption and a system call. */
  #flush(): void {
    const frames = this.#buffered;
    this.#buffered = [];
    this.#bufferedBytes = 0;
    if (this.#closed) return;
    try {
      const [first] = frames;
      if (first) this.#stream.send(frames.length === 1 ? first : Buffer.concat(frames));
    } catch (error) {
      this.close(error as Error);
    }
  }

  #onBytes(event: StreamMessageEvent): void {
    this.#lastReceivedMs = performance.now();
    this.#unansweredMs = undefined;
    // Errors thrown by the owner's callbacks are not the peer's fault. They are not caught, so that the process exits.
    for (const payload of this.#decode(event)) {
      if (this.#closed) return;
      if (this.#helloSeen) this.#events.onFrame(this, payload);
      else this.#onHello(payload);
    }
  }

  #decode(event: StreamMessageEvent): Uint8Array[] {
    try {
      return this.#decoder.push(event.data instanceof Uint8Array ? event.data : event.data.subarray());
    } catch (error) {
      this.close(error as Error);
      return [];
    }
  }

  #onHello(payload: Uint8Array): void {
    const hello = parseHello(payload);
    if (hello === undefined) {
      this.close(frameMalformed('the first frame of a link is not a valid handshake'));
      return;
    }
    this.#helloSeen = true;
    this.peerOffer = hello.offer;
    this.#events.onHello(this, hello.link);
  }

  #onClosed(error: Error | undefined): void {
    if (this.#closed) return;
    this.#closed = true;
    // The connection is useless without its stream, so it is closed too.
    abortConnection(this.connection, error ?? new Error('the link stream was closed'));
    this.#events.onClosed(this, this.#closedBy ?? error);
  }
}

const MAX_HELLO_BYTES = 256;

/** Returns the contents of a hello frame, or undefined if the frame is not a valid hello. */
function parseHello(payload: Uint8Array): { link: number; offer: DatagramOffer | undefined } | undefined {
  if (payload.length > MAX_HELLO_BYTES) return undefined;
  try {
    const hello: Record<string, unknown> | null = JSON.parse(new TextDecoder().decode(payload));
    const link = Number(hello?.link);
    const isLink = Number.isInteger(hello?.link) && link >= 0 && link < MAX_LINKS;
    return hello?.version === 1 && isLink ? { link, offer: readOffer(hello.datagrams) } : undefined;
  } catch {
    return undefined;
  }
}
