import type { Dialer } from './libp2p-node.ts';
import { toMultiaddr } from './peer-address.ts';

const RETRY_MS = 2000;

/** This node's listening sockets, one per link. */
export class LinkListeners {
  readonly #dialer: Dialer;
  readonly #onFailed: (address: string, problem: Error) => void;
  readonly #retries = new Set<NodeJS.Timeout>();
  #stopped = false;

  constructor(dialer: Dialer, onFailed: (address: string, problem: Error) => void) {
    this.#dialer = dialer;
    this.#onFailed = onFailed;
  }

  /**
   * Listens on all addresses. An address that does not exist yet is retried later, so that an interface that comes up
   * late does not block the other links.
   *
   * @throws the system error if all addresses fail, or if one is in use by another process (EADDRINUSE)
   */
  async start(addresses: readonly string[]): Promise<void> {
    const failed: string[] = [];
    for (const address of addresses) {
      const problem = await this.#listen(address);
      if (!problem) continue;
      failed.push(address);
      this.#onFailed(address, problem);
      if (failed.length === addresses.length || problem.code === 'EADDRINUSE') throw problem;
    }
    for (const address of failed) this.#listenLater(address);
  }

  /** Returns the bound addresses as `host:port`. */
  addresses(): string[] {
    const addresses = this.#dialer.getListeners().flatMap((listener) => listener.getAddrs());
    return addresses.map((address) => {
      const [host, port] = address.getComponents().map((part) => part.value ?? '');
      return host?.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
    });
  }

  stop(): void {
    this.#stopped = true;
    for (const timer of this.#retries) clearTimeout(timer);
  }

  #listenLater(address: string): void {
    const timer = setTimeout(() => {
      this.#retries.delete(timer);
      void this.#listen(address).then((problem) => {
        if (problem && !this.#stopped) this.#listenLater(address);
      });
    }, RETRY_MS);
    this.#retries.add(timer);
  }

  async #listen(address: string): Promise<NodeJS.ErrnoException | undefined> {
    try {
      await this.#dialer.listen([toMultiaddr(address)]);
      return undefined;
    } catch (error) {
      return systemError(error as Error);
    }
  }
}

/** Recovers the system error code, which libp2p preserves only in the message. */
function systemError(error: Error): NodeJS.ErrnoException {
  const match = /listen (E[A-Z]+): .*/.exec(error.message);
  return match ? Object.assign(new Error(match[0]), { code: match[1] }) : error;
}
