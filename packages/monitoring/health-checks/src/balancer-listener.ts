import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import type { Logger } from '@holdfast/ports';
import { paceRequests, RetryingListener } from '@holdfast/transport/http';
import { ALIVE, evaluateHealthCheck, type HealthCheckResult, type ServiceView } from './health-check.ts';
import { type HealthCheckQuery, parseHealthCheck } from './health-check-query.ts';

export interface BalancerListenerOptions {
  readonly host: string;
  readonly port: number;
  /** Resolves with null while this daemon is not a cluster member. */
  readonly view: () => Promise<ServiceView | null>;
  readonly logger: Logger;
  /** Delay before retrying after a failure to listen. @default 10,000 */
  readonly retryMs?: number;
}

/** At this limit the oldest connection is closed. Refusing a new one would make the balancer mark the service down. */
const MAX_CONNECTIONS = 256;
/** Idle timeout. Longer than the usual interval between health checks on a keep-alive connection. */
const IDLE_TIMEOUT_MS = 30_000;
const REQUEST_TIMEOUT_MS = 3_000;
/** How long to wait for HAProxy's `agent-send` string. Without one, the node is checked instead of a resource. */
const AGENT_SEND_WAIT_MS = 200;
/** How long a view of the cluster is cached, so that a burst of health checks shares one. */
const VIEW_CACHE_MS = 100;
/** For how long after its start a daemon that is not online yet gives an agent check no verdict. */
const STARTUP_MS = 30_000;
const MAX_QUERY_CHARS = 512;
/** Replies in HAProxy's agent protocol. `ready` cancels an earlier `drain`, and `up` an earlier `down`. */
const AGENT_REPLIES = { up: 'ready up', drain: 'drain up', down: 'down', unclear: 'down' } as const;
const HTTP_CODES = { up: 200, drain: 503, down: 503, unclear: 404 } as const;

/**
 * Serves health checks to load balancers so that they follow promotions, standby and moves. One port accepts both HTTP
 * (`GET /db/primary`, with Patroni's paths) and HAProxy agent checks (`agent-send "db/primary\n"`).
 */
export class BalancerListener {
  readonly #options: BalancerListenerOptions;
  readonly #http = createServer(
    {
      headersTimeout: REQUEST_TIMEOUT_MS,
      requestTimeout: REQUEST_TIMEOUT_MS,
      connectionsCheckingInterval: 1_000,
    },
    (request, response) => void this.#serveHttp(request, response),
  );
  readonly #server: Server;
  readonly #address: RetryingListener;
  readonly #sockets = new Set<Socket>();
  #view: Promise<ServiceView | null> | undefined;
  #cacheTimer: NodeJS.Timeout | undefined;
  readonly #startedAtMs = performance.now();

  constructor(options: BalancerListenerOptions) {
    this.#options = options;
    paceRequests(this.#http);
    // Node.js enforces request timeouts only after 'listening', and this HTTP server never listens by itself.
    this.#http.emit('listening');
    this.#http.keepAliveTimeout = IDLE_TIMEOUT_MS;
    this.#server = createTcpServer((socket) => this.#accept(socket));
    this.#address = new RetryingListener({ ...options, server: this.#server, subject: 'balancers' });
  }

  start(): void {
    this.#address.start();
  }

  async stop(): Promise<void> {
    this.#address.stop();
    clearTimeout(this.#cacheTimer);
    if (!this.#server.listening) return;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  #accept(socket: Socket): void {
    const [oldest] = this.#sockets;
    if (oldest && this.#sockets.size >= MAX_CONNECTIONS) {
      this.#sockets.delete(oldest);
      oldest.destroy();
    }
    this.#sockets.add(socket);
    socket.setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sockets.delete(socket));
    const onNoData = () => {
      if (socket.bytesRead > 0) return;
      socket.off('data', onData);
      void this.#serveAgentCheck(socket, '');
    };
    // After an event loop stall, timers fire before pending bytes are read. `setImmediate` lets the read go first.
    const noDataTimer = setTimeout(() => setImmediate(onNoData), AGENT_SEND_WAIT_MS);
    const onData = (bytes: Buffer) => {
      clearTimeout(noDataTimer);
      const text = bytes.toString('latin1');
      // An HTTP request starts with a method and a space, and a resource name contains no space.
      if (!/^[A-Z]+ /.test(text)) return void this.#serveAgentCheck(socket, text.slice(0, MAX_QUERY_CHARS));
      socket.pause();
      socket.unshift(bytes);
      this.#http.emit('connection', socket);
    };
    socket.once('data', onData);
    socket.once('close', () => clearTimeout(noDataTimer));
  }

  async #serveAgentCheck(socket: Socket, query: string): Promise<void> {
    const line = query.split('\n', 1)[0]!.trim();
    const { state, text } = await this.#evaluate(line === '' ? {} : parseHealthCheck(line));
    const reason = state === 'up' ? '' : ` #${text}`;
    // Without a verdict, HAProxy keeps the state that it had, as it does while the daemon is not running.
    const reply = state === 'down' && line !== '' && (await this.#isStarting()) ? '' : AGENT_REPLIES[state];
    // Destroy the socket, or a client that keeps sending could hold it open indefinitely.
    socket.end(`${reply}${reason}\n`, () => socket.destroy());
  }

  /** A daemon that has just started does not know what runs on its host until its probes have finished. */
  async #isStarting(): Promise<boolean> {
    const view = await this.#cachedView().catch(() => undefined);
    const { nodes = [], answeredBy } = view?.status ?? {};
    const isPending =
      view === null || nodes.some(({ name, state }) => name === answeredBy && state !== 'online');
    return isPending && performance.now() < this.#startedAtMs + STARTUP_MS;
  }

  async #serveHttp(request: IncomingMessage, response: ServerResponse): Promise<void> {
    request.resume();
    const result: HealthCheckResult = ['GET', 'HEAD', 'OPTIONS'].includes(request.method ?? '')
      ? await this.#evaluate(parseHealthCheck(request.url ?? '/'))
      : ({ state: 'unclear', text: 'only GET, HEAD and OPTIONS are supported' } as const);
    response.writeHead(HTTP_CODES[result.state], {
      'content-type': 'application/json',
      'cache-control': 'no-store',
    });
    response.end(`${JSON.stringify(result.document ?? result)}\n`);
  }

  async #evaluate(query: HealthCheckQuery | undefined): Promise<HealthCheckResult> {
    if (!query) {
      const text = 'invalid query: expected a path such as /RESOURCE/primary or /RESOURCE/replica?lag=16MB';
      return { state: 'unclear', text };
    }
    try {
      const view = await this.#cachedView();
      if (view) return evaluateHealthCheck(view, query);
      return query.probe === 'liveness'
        ? ALIVE
        : { state: 'down', text: 'this node is not currently in a cluster' };
    } catch (error) {
      return { state: 'down', text: `cannot determine the status: ${String(error)}` };
    }
  }

  #cachedView(): Promise<ServiceView | null> {
    if (this.#view === undefined) {
      this.#view = this.#options.view();
      this.#cacheTimer = setTimeout(() => {
        this.#view = undefined;
      }, VIEW_CACHE_MS);
    }
    return this.#view;
  }
}
