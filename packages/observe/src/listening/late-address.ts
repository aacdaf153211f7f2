import type { Server } from 'node:net';
import type { Logger } from '@holdfast/ports';

/** Address on which something listens. */
export interface ListenAddress {
  /** An IP address, without brackets. */
  readonly host: string;
  readonly port: number;
}

export interface LateAddressOptions extends ListenAddress {
  readonly server: Server;
  /** Subject of the log: `metrics` gives `metrics-listening` and `metrics-unavailable`. */
  readonly subject: string;
  readonly logger: Logger;
  /** Until the address is tried again where it could not be taken. @default 10,000 */
  readonly retryMs?: number;
}

/**
 * Has a server listen on an address that may not be there yet, or be taken: it is tried again and again, as the
 * interface may come up late, and no service of the cluster depends on it.
 */
export class LateAddress {
  readonly #options: LateAddressOptions;
  #retry: NodeJS.Timeout | undefined;
  #complained = false;

  constructor(options: LateAddressOptions) {
    this.#options = options;
    const { server, subject } = options;
    server.on('error', (error) => this.#failed(error));
    server.on('listening', () => this.#log('info', 'listening', `${subject}: listening on ${this.#where}`));
  }

  start(): void {
    const { server, host, port } = this.#options;
    // A connection that could not be taken, for want of memory or files, is an error of the server as well.
    if (!server.listening) server.listen({ host, port });
  }

  /** Ends what waits; the server is closed by its owner, who knows its connections. */
  stop(): void {
    clearTimeout(this.#retry);
  }

  get #where(): string {
    const { host, port } = this.#options;
    return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
  }

  #failed(error: Error): void {
    const text = `${this.#options.subject}: ${this.#where} cannot be used (${error.message}); it is tried again`;
    if (!this.#complained) this.#log('warn', 'unavailable', text);
    this.#complained = true;
    this.#retry = setTimeout(() => this.start(), this.#options.retryMs ?? 10_000);
  }

  #log(level: 'info' | 'warn', what: string, message: string): void {
    const { subject, logger } = this.#options;
    logger.log({ level, event: `${subject}-${what}`, message, fields: {} });
  }
}
