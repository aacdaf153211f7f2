import type { Server } from 'node:net';
import type { Logger } from '@holdfast/ports';

export interface ListenAddress {
  /** An IP address, without brackets. */
  readonly host: string;
  readonly port: number;
}

export interface RetryingListenerOptions extends ListenAddress {
  readonly server: Server;
  /** Prefix of the log events. `metrics` gives `metrics-listening` and `metrics-unavailable`. */
  readonly subject: string;
  readonly logger: Logger;
  /** Delay before retrying after a failure to listen. @default 10,000 */
  readonly retryMs?: number;
}

/**
 * Makes a server listen on an address, retrying indefinitely while the address is missing or in use. The interface may
 * come up late, and no cluster service depends on the listener.
 */
export class RetryingListener {
  readonly #options: RetryingListenerOptions;
  #retry: NodeJS.Timeout | undefined;
  #hasWarned = false;

  constructor(options: RetryingListenerOptions) {
    this.#options = options;
    const { server, subject } = options;
    server.on('error', (error) => this.#failed(error));
    server.on('listening', () => this.#log('info', 'listening', `${subject}: listening on ${this.#address}`));
  }

  start(): void {
    const { server, host, port } = this.#options;
    // A retry can find the server listening, because a failed accept (no memory or descriptors) also emits 'error'.
    if (!server.listening) server.listen({ host, port });
  }

  /** Cancels the pending retry. The owner closes the server, because it tracks the connections. */
  stop(): void {
    clearTimeout(this.#retry);
  }

  get #address(): string {
    const { host, port } = this.#options;
    return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
  }

  #failed(error: Error): void {
    const text = `${this.#options.subject}: cannot listen on ${this.#address} (${error.message}); retrying`;
    if (!this.#hasWarned) this.#log('warn', 'unavailable', text);
    this.#hasWarned = true;
    this.#retry = setTimeout(() => this.start(), this.#options.retryMs ?? 10_000);
  }

  #log(level: 'info' | 'warn', what: string, message: string): void {
    const { subject, logger } = this.#options;
    logger.log({ level, event: `${subject}-${what}`, message, fields: {} });
  }
}
