import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

/** Maximum number of bytes passed to the HTTP parser at once. */
const SLICE_BYTES = 16 * 1024;
const END_OF_HEAD = '\r\n\r\n';

/**
 * Sits between a socket and Node's HTTP parser, which would otherwise dispatch everything that a client has sent. The
 * parser gets one slice at a time, cut after the first request head. The next request is not parsed until the previous
 * one is answered. Unread bytes stay in the socket, so TCP slows the client down.
 */
export class PacedConnection extends Duplex {
  readonly socket: Socket;
  readonly #schedule: (connection: PacedConnection) => void;
  readonly #unanswered = new Set<IncomingMessage>();
  #unparsed: Buffer | undefined;
  #parserWantsMore = true;

  /** @param schedule requests a later call of `feed` */
  constructor(socket: Socket, schedule: (connection: PacedConnection) => void) {
    super();
    this.socket = socket;
    this.#schedule = schedule;
    socket.on('readable', () => schedule(this));
    socket.on('end', () => schedule(this));
    socket.on('timeout', () => this.emit('timeout'));
    socket.on('error', () => this.destroy());
    socket.on('close', () => this.destroy());
  }

  /** Holds back further requests until this one is answered. */
  track(request: IncomingMessage, response: ServerResponse): void {
    this.#unanswered.add(request);
    response.once('close', () => {
      this.#unanswered.delete(request);
      this.#schedule(this);
    });
  }

  /** Passes the next slice to the parser. Returns false if there is nothing to pass now. */
  feed(): boolean {
    if (this.destroyed) return false;
    // The socket is also read while a request is in flight, because only a read detects a disconnect.
    this.#unparsed ??= (this.socket.read() as Buffer | null) ?? undefined;
    const bytes = this.#unparsed;
    if (bytes === undefined) {
      if (this.socket.readableEnded) this.push(null);
      return false;
    }
    if (!this.#parserWantsMore || !this.socket.writable || this.#awaitsAnswer()) return false;
    const headEnd = bytes.subarray(0, SLICE_BYTES).indexOf(END_OF_HEAD);
    const length = headEnd < 0 ? SLICE_BYTES : headEnd + END_OF_HEAD.length;
    this.#unparsed = length < bytes.length ? bytes.subarray(length) : undefined;
    this.#parserWantsMore = this.push(bytes.subarray(0, length));
    return true;
  }

  #awaitsAnswer(): boolean {
    for (const { complete } of this.#unanswered) if (complete) return true;
    return false;
  }

  /** Called by the HTTP server, as on a socket. */
  setTimeout(timeoutMs: number): this {
    this.socket.setTimeout(timeoutMs);
    return this;
  }

  /** Called by the HTTP server, as on a socket. */
  destroySoon(): void {
    this.end(() => this.destroy());
  }

  override _read(): void {
    if (this.#parserWantsMore) return;
    this.#parserWantsMore = true;
    this.#schedule(this);
  }

  override _writev(chunks: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    const { socket } = this;
    if (!socket.writable) {
      done();
      return;
    }
    socket.cork();
    // Write errors are ignored here, because a failed write closes the socket, which destroys this stream.
    for (const [at, { chunk }] of chunks.entries())
      socket.write(chunk, at === chunks.length - 1 ? () => done() : undefined);
    socket.uncork();
  }

  override _final(done: (error?: Error | null) => void): void {
    this.socket.end(() => done());
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.socket.destroy();
    done(error);
  }
}
