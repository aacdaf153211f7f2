import type { Dialer } from './libp2p-node.ts';
import { parseHostPort, toMultiaddr } from './peer-address.ts';

const RETRY_MS = 2000;

/** Neither libp2p nor Node.js has a public way to a listening socket. */
interface TcpListener {
  readonly server?: { readonly _handle?: { readonly fd?: number } | null };
}

export interface ListenerEvents {
  /** Called with the descriptor of each listening socket, at least once. */
  readonly onSocket: (descriptor: number) => void;
  readonly onListening: (link: number, host: string, port: number) => Promise<void>;
  readonly onFailed: (address: string, problem: Error) => void;
}

/** This node's listening sockets, one per link. */
export class LinkListeners {
  readonly #dialer: Dialer;
  readonly #events: ListenerEvents;
  readonly #retries = new Set<NodeJS.Timeout>();
  #stopped = false;

  constructor(dialer: Dialer, events: ListenerEvents) {
    this.#dialer = dialer;
    this.#events = events;
  }

  /**
   * Listens on all addresses. An address that does not exist yet is retried later, so that an interface that comes up
   * late does not block the other links.
   *
   * @throws the system error if all addresses fail, or if one is in use by another process (EADDRINUSE)
   */
  async start(addresses: readonly string[]): Promise<void> {
    const failed: number[] = [];
    for (const [link, address] of addresses.entries()) {
      const problem = await this.#listen(link, address);
      if (!problem) continue;
      failed.push(link);
      this.#events.onFailed(address, problem);
      if (failed.length === addresses.length || problem.code === 'EADDRINUSE') throw problem;
    }
    for (const link of failed) this.#listenLater(link, addresses[link]!);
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

  #listenLater(link: number, address: string): void {
    const timer = setTimeout(() => {
      this.#retries.delete(timer);
      void this.#listen(link, address).then((problem) => {
        if (problem && !this.#stopped) this.#listenLater(link, address);
      });
    }, RETRY_MS);
    this.#retries.add(timer);
  }

  async #listen(link: number, address: string): Promise<NodeJS.ErrnoException | undefined> {
    try {
      await this.#dialer.listen([toMultiaddr(address)]);
    } catch (error) {
      return systemError(error as Error);
    }
    if (this.#stopped) return undefined;
    for (const listener of this.#dialer.getListeners()) {
      const descriptor = (listener as TcpListener).server?._handle?.fd;
      if (descriptor !== undefined) this.#events.onSocket(descriptor);
    }
    const { host, port } = parseHostPort(address);
    await this.#events.onListening(link, host, port || parseHostPort(this.addresses().at(-1)!).port);
    return undefined;
  }
}

/** Recovers the system error code, which libp2p preserves only in the message. */
function systemError(error: Error): NodeJS.ErrnoException {
  const [message, code] = /listen (E[A-Z]+): .*/.exec(error.message) ?? [];
  return code ? Object.assign(new Error(message), { code }) : error;
}
