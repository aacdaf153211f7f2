import type { Server } from 'node:https';
import type { ServerCertificate } from '@holdfast/transport/certificate';

/** The server's TLS options other than the certificate. They must be passed again with each new certificate. */
export const TLS = { minVersion: 'TLSv1.2' } as const;

export interface ServedCertificateOptions {
  /** Returns the certificate to serve from now on. @param present the certificate currently served */
  readonly read: (present?: ServerCertificate) => Promise<ServerCertificate>;
  /** Called once per distinct error that prevents a renewal. */
  readonly onError: (problem: string) => void;
}

/** Keeps the certificate of a long-running server up to date without dropping its connections. */
export class ServedCertificate {
  readonly #options: ServedCertificateOptions;
  #current: ServerCertificate | undefined;
  #problem = '';

  constructor(options: ServedCertificateOptions) {
    this.#options = options;
  }

  /** Loads the initial certificate. @throws any error from `read` */
  async first(): Promise<ServerCertificate> {
    this.#current = await this.#options.read();
    return this.#current;
  }

  /** Serves the latest certificate to new connections. A key that does not match it yet is retried later. */
  async renew(server: Pick<Server, 'setSecureContext'>): Promise<void> {
    try {
      const next = await this.#options.read(this.#current);
      if (next.cert !== this.#current?.cert || next.key !== this.#current.key)
        server.setSecureContext({ ...next, ...TLS });
      this.#current = next;
      this.#problem = '';
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#problem) this.#options.onError(message);
      this.#problem = message;
    }
  }
}
