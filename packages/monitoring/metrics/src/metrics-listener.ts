import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Logger } from '@holdfast/ports';
import { paceRequests, RetryingListener } from '@holdfast/transport/http';
import { METRICS_CONTENT_TYPE } from './metric-family.ts';

export interface MetricsListenerOptions {
  readonly host: string;
  readonly port: number;
  /** Name of this node, for `node_uname_info`. */
  readonly name: string;
  readonly text: () => Promise<string>;
  readonly logger: Logger;
  /** Delay before retrying after a failure to listen. @default 10,000 */
  readonly retryMs?: number;
}

/** How long the response body is cached, so that frequent scrapes cost little. */
const CACHE_MS = 1000;
const MAX_CONNECTIONS = 64;
/** Idle timeout of a connection. Longer than the usual Prometheus scrape intervals. */
const IDLE_TIMEOUT_MS = 90_000;

/** An HTTP server that serves only `GET /metrics`. */
export class MetricsListener {
  readonly #options: MetricsListenerOptions;
  readonly #server: Server;
  readonly #address: RetryingListener;
  #cacheTimer: NodeJS.Timeout | undefined;
  #body: Promise<Buffer> | undefined;

  constructor(options: MetricsListenerOptions) {
    this.#options = options;
    this.#server = createServer(
      {
        requestTimeout: 10_000,
        headersTimeout: 5_000,
        connectionsCheckingInterval: 2_000,
        maxHeaderSize: 8_192,
      },
      (request, response) => void this.#serve(request, response),
    );
    paceRequests(this.#server);
    this.#server.maxConnections = MAX_CONNECTIONS;
    this.#server.keepAliveTimeout = IDLE_TIMEOUT_MS;
    this.#server.setTimeout(IDLE_TIMEOUT_MS);
    this.#address = new RetryingListener({ ...options, server: this.#server, subject: 'metrics' });
  }

  start(): void {
    this.#address.start();
  }

  async stop(): Promise<void> {
    this.#address.stop();
    clearTimeout(this.#cacheTimer);
    if (!this.#server.listening) return;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#server.closeAllConnections();
    await closed;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [path, query] = (request.url ?? '/').split('?', 2);
    request.resume();
    if (path !== '/metrics' || !['GET', 'HEAD'].includes(request.method ?? '')) {
      response.writeHead(404, { 'content-type': 'text/plain' });
      response.end('Only GET /metrics is supported.\n');
      return;
    }
    try {
      const body = await this.#cachedBody();
      response.writeHead(200, { 'content-type': METRICS_CONTENT_TYPE, 'cache-control': 'no-store' });
      response.write(body);
      response.end(new URLSearchParams(query).has('node_uname_info') ? this.#unameInfo() : '');
    } catch (error) {
      const message = `cannot serve the metrics: ${String(error)}`;
      this.#options.logger.log({ level: 'error', event: 'metrics-failed', message, fields: {} });
      if (!response.headersSent) response.writeHead(500);
      response.end();
    }
  }

  #cachedBody(): Promise<Buffer> {
    if (this.#body === undefined) {
      this.#body = this.#options.text().then((text) => Buffer.from(text));
      this.#cacheTimer = setTimeout(() => {
        this.#body = undefined;
      }, CACHE_MS);
    }
    return this.#body;
  }

  /** Emulates the node_exporter metric that dashboards for ha_cluster_exporter use to find the leader. */
  #unameInfo(): string {
    const name = 'node_uname_info';
    return `# HELP ${name} Name of this node\n# TYPE ${name} gauge\n${name}{nodename="${this.#options.name}"} 1\n`;
  }
}
