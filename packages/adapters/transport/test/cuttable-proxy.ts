import { connect, createServer, type Server, type Socket } from 'node:net';
import { Transform } from 'node:stream';

/** A TCP proxy to one address that can cut, stall or delay its connections. */
export class CuttableProxy {
  readonly address: string;
  readonly #server: Server;
  readonly #target: { host: string; port: number };
  readonly #sockets = new Set<Socket>();
  #mode: 'pass' | 'refuse' | 'swallow' = 'pass';
  #largestBytes = Number.POSITIVE_INFINITY;
  /** Latency in each direction, in milliseconds. */
  delayMs = 0;
  /** The number of connections that have been accepted. */
  connections = 0;

  private constructor(server: Server, target: { host: string; port: number }) {
    this.#server = server;
    this.#target = target;
    this.address = `127.0.0.1:${(server.address() as { port: number }).port}`;
    server.on('connection', (socket) => this.#pass(socket));
  }

  static async start(target: string): Promise<CuttableProxy> {
    const [host, port] = target.split(':');
    const server = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    return new CuttableProxy(server, { host: host!, port: Number(port) });
  }

  /** Closes every connection and refuses new ones. */
  cut(): void {
    this.#mode = 'refuse';
    for (const socket of this.#sockets) socket.destroy();
  }

  restore(): void {
    this.#mode = 'pass';
  }

  /** Keeps existing and new connections open, but forwards nothing. */
  stall(): void {
    this.#mode = 'swallow';
    for (const socket of this.#sockets) {
      socket.unpipe();
      socket.pause();
    }
  }

  /**
   * Simulates an MTU mismatch. A chunk larger than `bytes` never reaches the target, and neither does later data on
   * that connection. The reverse direction is unaffected.
   */
  loseAbove(bytes: number): void {
    this.#largestBytes = bytes;
  }

  /** Simulates an unplugged cable: open connections stall without an error, and new ones cannot be made. */
  async unplug(): Promise<void> {
    this.stall();
    await new Promise((resolve) => {
      this.#server.close(resolve);
      for (const socket of this.#sockets) socket.unref();
      setImmediate(resolve);
    });
  }

  /** Accepts new connections again. The old ones stay stalled, as they would until TCP retransmits. */
  async plugIn(): Promise<void> {
    this.#mode = 'pass';
    const [host, port] = this.address.split(':');
    await new Promise<void>((resolve) => this.#server.listen(Number(port), host, resolve));
  }

  /** Forwards new connections again. The old ones stay stalled, as after a router failover. */
  passNewConnections(): void {
    this.#mode = 'pass';
  }

  async stop(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #pass(socket: Socket): void {
    this.connections++;
    this.#track(socket);
    if (this.#mode === 'refuse') socket.destroy();
    if (this.#mode !== 'pass') return;
    const onward = this.#track(connect(this.#target));
    const relay = (largestBytes: () => number) =>
      new Transform({
        transform: (chunk: Buffer, _encoding, done) => {
          if (chunk.length > largestBytes()) return;
          if (this.delayMs === 0) done(null, chunk);
          else setTimeout(() => done(null, chunk), this.delayMs);
        },
      });
    const there = relay(() => this.#largestBytes);
    const back = relay(() => Number.POSITIVE_INFINITY);
    socket.pipe(there).pipe(onward).pipe(back).pipe(socket);
    socket.on('close', () => onward.destroy());
    onward.on('close', () => socket.destroy());
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    socket.setNoDelay(true);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sockets.delete(socket));
    return socket;
  }
}
