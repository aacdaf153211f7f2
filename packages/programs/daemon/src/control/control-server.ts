import { chmodSync, chownSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { type Duplex, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { JsonText } from '@holdfast/history';
import { HoldfastError, StreamableConfiguration } from '@holdfast/model';
import type { Logger } from '@holdfast/ports';
import {
  type ApiResponse,
  CONTROL_PATHS,
  type DashboardVisitor,
  errorResponse,
  httpStatus,
} from '@holdfast/protocol';
import { paceRequests, socketOf } from '@holdfast/transport/http';
import { BodyReader } from './body-reader.ts';
import { ConnectionLimits } from './connection-limits.ts';
import { identifyPeer, type PeerIdentity, prepareToIdentify } from './peer-identity.ts';
import type { WatchStreams } from './watch-streams.ts';

/** The client of a request, and a signal that aborts when it disconnects. */
export interface ControlCall {
  readonly signal: AbortSignal;
  readonly peer: PeerIdentity | null;
  readonly query: Readonly<Record<string, string>>;
}

/** Handles one route. `body` is the parsed JSON of a POST, or the query of a GET. */
export type ControlHandler = (body: unknown, call: ControlCall) => Promise<ApiResponse>;

export interface ControlServerOptions {
  readonly socketPath: string;
  /** Handlers by route, as in CONTROL_PATHS, e.g. `GET /v1/status`. */
  readonly handlers: Readonly<Record<string, ControlHandler>>;
  readonly watch: WatchStreams;
  /** Authorizes a route, before the body is read. @throws HoldfastError if the client may not use it */
  readonly admit?: (route: string, peer: PeerIdentity | null) => Promise<void>;
  /** Authorizes a body that is expensive to parse. @throws HoldfastError if the client may not send one */
  readonly maySendLarge?: (peer: PeerIdentity | null) => Promise<void>;
  /** Returns the dashboard user who owns a token. @throws HoldfastError SIGN_IN_REFUSED */
  readonly visitorOf?: (token: string) => DashboardVisitor;
  readonly logger: Logger;
  /** The group that may open the socket. @default the process's group */
  readonly socketGroup?: number | null;
  /** Timeout for producing a response. @default 120,000 */
  readonly answerTimeoutMs?: number;
}

const CONNECTION_LIMITS = { perUser: 128, total: 1024 };
/** A client that takes longer than this to send its request is disconnected. */
const REQUEST_TIMEOUT_MS = 30_000;
/** Interval between checks for slow clients. */
const SLOW_CLIENT_CHECK_MS = 2_000;
/** An inactive connection is closed after this time plus the response timeout. */
const IDLE_TIMEOUT_MS = 30_000;
/** How long a rejected client has to read the error before its connection is destroyed. */
const LINGER_MS = 1_000;
/** How long the rest of a rejected body is read and discarded, so that the client can read the error. */
const DRAIN_TIMEOUT_MS = 10_000;

/**
 * Serves the control API: JSON over HTTP with keep-alive, on a Unix socket of mode 0660. Any user who can open the
 * socket may send requests, and handlers receive the peer credentials from the kernel. `ConnectionLimits` and `BodyReader`
 * keep hung clients from starving others.
 */
export class ControlServer {
  readonly #options: ControlServerOptions;
  readonly #bodies = new BodyReader();
  readonly #server: Server;
  readonly #connections = new ConnectionLimits(CONNECTION_LIMITS);
  readonly #peers = new WeakMap<Socket, PeerIdentity | null>();

  constructor(options: ControlServerOptions) {
    this.#options = options;
    this.#server = createServer(
      {
        requestTimeout: REQUEST_TIMEOUT_MS,
        headersTimeout: 10_000,
        connectionsCheckingInterval: SLOW_CLIENT_CHECK_MS,
        maxHeaderSize: 16_384,
      },
      (request, response) => void this.#serve(request, response),
    );
    paceRequests(this.#server);
    this.#server.setTimeout(this.#answerTimeoutMs + IDLE_TIMEOUT_MS);
    // A client that has shut down its sending side must still get its response.
    Object.assign(this.#server, { httpAllowHalfOpen: true });
    this.#server.on('connection', (socket: Socket) => {
      const peer = identifyPeer(socket);
      this.#peers.set(socket, peer);
      if (this.#connections.admit(socket, peer?.uid ?? null)) return;
      rejectConnection(
        socket,
        '503 Service Unavailable',
        new HoldfastError('TOO_MANY_REQUESTS', { limit: CONNECTION_LIMITS.perUser }),
      );
    });
    this.#server.on('clientError', (error, socket) => {
      const problem = `incomplete or malformed HTTP request (${(error as NodeJS.ErrnoException).code})`;
      rejectConnection(socket, '400 Bad Request', new HoldfastError('REQUEST_INVALID', { problem }));
    });
  }

  /** Starts listening. The caller holds the state directory's lock, so any existing socket file is stale. */
  async start(): Promise<void> {
    if (!prepareToIdentify()) {
      const message = 'cannot identify control socket clients: if ACLs are enabled, they deny all users';
      this.#options.logger.log({ level: 'warn', event: 'peers-unknown', message, fields: {} });
    }
    rmSync(this.#options.socketPath, { force: true });
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(this.#options.socketPath, () => {
        this.#server.off('error', reject);
        resolve();
      });
    });
    const { socketPath, socketGroup = null } = this.#options;
    if (socketGroup !== null) chownSync(socketPath, 0, socketGroup);
    chmodSync(socketPath, 0o660);
  }

  async stop(): Promise<void> {
    this.#options.watch.closeAll();
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    const timer = setTimeout(() => this.#server.closeAllConnections(), 500);
    this.#server.closeIdleConnections();
    await closed;
    clearTimeout(timer);
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [path = '/', search] = (request.url ?? '/').split('?', 2);
    const route = `${request.method} ${path}`;
    const disconnected = new AbortController();
    // Abort only if the client disconnected early, since every abort creates an error with a stack trace.
    response.once('close', () => response.writableFinished || disconnected.abort());
    response.once('close', () => this.#connections.markIdle(socketOf(request)));
    try {
      const peer = this.#identifyClient(request);
      const handler = this.#options.handlers[route];
      if (!handler && route !== CONTROL_PATHS.watch)
        throw new HoldfastError('REQUEST_INVALID', { problem: `unknown route ${route.slice(0, 200)}` });
      await this.#options.admit?.(route, peer);
      // The client has left in the meantime, so neither its body nor the end of its watch would ever arrive.
      if (request.destroyed) return;
      if (!handler) {
        this.#connections.markBusy(socketOf(request));
        this.#options.watch.open(response);
        return;
      }
      const query = Object.fromEntries(new URLSearchParams(search));
      const body =
        request.method === 'POST'
          ? await this.#bodies.readJson(request, peer?.uid ?? null, () => this.#options.maySendLarge?.(peer))
          : query;
      this.#connections.markBusy(socketOf(request));
      const answer = await this.#withTimeout(
        handler(body, { signal: disconnected.signal, peer, query }),
        route,
      );
      if (
        answer.ok &&
        (answer.value instanceof StreamableConfiguration || answer.value instanceof JsonText)
      ) {
        await replyInChunks(response, answer.value.pieces(), disconnected.signal);
      } else reply(response, answer);
    } catch (error) {
      const answer = this.#toErrorResponse(error, route);
      if (request.readableEnded) reply(response, answer);
      else replyAndDrain(request, response, answer);
    }
  }

  /** Returns the peer's identity, with the dashboard user if given. @throws HoldfastError SIGN_IN_REFUSED */
  #identifyClient(request: IncomingMessage): PeerIdentity | null {
    const peer = this.#peers.get(socketOf(request)) ?? null;
    const token = request.headers.authorization?.replace(/^Bearer /, '');
    if (token === undefined || !this.#options.visitorOf) return peer;
    return { pid: 0, uid: -1, ...peer, visitor: this.#options.visitorOf(token) };
  }

  get #answerTimeoutMs(): number {
    return this.#options.answerTimeoutMs ?? 120_000;
  }

  #toErrorResponse(error: unknown, route: string): ApiResponse {
    if (error instanceof HoldfastError) return errorResponse(error);
    const problem = error instanceof Error ? error.message : String(error);
    this.#options.logger.log({
      level: 'error',
      event: 'control-request-failed',
      message: `${route} failed: ${problem}`,
      fields: { route, stack: error instanceof Error ? error.stack : undefined },
    });
    return errorResponse(new HoldfastError('REQUEST_INVALID', { problem }));
  }

  #withTimeout(answer: Promise<ApiResponse>, operation: string): Promise<ApiResponse> {
    const timeoutMs = this.#answerTimeoutMs;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(
          new HoldfastError('TIMEOUT', { operation, timeoutMs, problem: 'the cluster did not respond' }),
        );
      }, timeoutMs);
      answer.then(resolve, reject).finally(() => clearTimeout(timer));
    });
  }
}

/** Sends an error and closes the connection, by force if necessary, since a hung client never closes it. */
function rejectConnection(socket: Duplex, status: string, error: HoldfastError): void {
  const body = JSON.stringify(errorResponse(error));
  const head = `HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-type: application/json`;
  const timer = setTimeout(() => socket.destroy(), LINGER_MS);
  socket.once('close', () => clearTimeout(timer));
  socket.on('error', () => undefined);
  if (socket.writable) socket.end(`${head}\r\ncontent-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  else socket.destroy();
}

function reply(response: ServerResponse, answer: ApiResponse): void {
  if (response.destroyed || response.headersSent) return;
  response.end(writeHead(response, answer));
}

/** Streams a large response in chunks, respecting backpressure and yielding to other work in between. */
async function replyInChunks(
  response: ServerResponse,
  pieces: Iterable<string>,
  disconnected: AbortSignal,
): Promise<void> {
  if (response.destroyed || response.headersSent) return;
  response.writeHead(200, { 'content-type': 'application/json' });
  try {
    await pipeline(Readable.from(responseChunks(pieces)), response);
  } catch (error) {
    // Ignore the error if the client disconnected during the response.
    if (!disconnected.aborted) throw error;
  }
}

async function* responseChunks(pieces: Iterable<string>): AsyncGenerator<string> {
  yield '{"ok":true,"value":';
  for (const piece of pieces) {
    yield piece;
    await setImmediate();
  }
  yield '}';
}

/**
 * Responds to a request whose body was not read, then closes the connection because the rest of the body is not a valid
 * next request. The body is drained first, or the client would get a socket error instead of the response.
 */
function replyAndDrain(request: IncomingMessage, response: ServerResponse, answer: ApiResponse): void {
  if (response.destroyed || response.headersSent) return;
  response.setHeader('connection', 'close');
  response.write(writeHead(response, answer));
  const timer = setTimeout(() => request.destroy(), DRAIN_TIMEOUT_MS);
  request.once('close', () => clearTimeout(timer));
  request.once('end', () => response.end());
  request.on('error', () => undefined);
  request.resume();
}

/** Writes the response headers and returns the body. */
function writeHead(response: ServerResponse, answer: ApiResponse): string {
  const text = JSON.stringify(answer);
  response.writeHead(answer.ok ? 200 : httpStatus(answer.error.code), {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(text),
  });
  return text;
}
