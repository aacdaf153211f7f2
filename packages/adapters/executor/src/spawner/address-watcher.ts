import { isIP, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';

export interface AddressWatcherOptions {
  /** Calls back once, at the next change of a link or an address. Returns false if it cannot. */
  readonly onNextChange: (callback: () => void) => boolean;
  readonly onLost: (resource: string) => void;
}

/**
 * Reports that the virtual IP of a resource has become unusable, because it was deleted or its interface is down or has
 * no carrier. It only observes. If it misses a change, the next monitor finds it.
 */
export class AddressWatcher {
  readonly #options: AddressWatcherOptions;
  readonly #watched = new Map<string, { readonly address: string; isUsable: boolean }>();
  #isListening = false;

  constructor(options: AddressWatcherOptions) {
    this.#options = options;
  }

  watch(resource: string, ip: string): void {
    const version = isIP(ip);
    if (version === 0) return;
    const { address } = new SocketAddress({ address: ip, family: version === 4 ? 'ipv4' : 'ipv6' });
    if (this.#isListening && this.#watched.get(resource)?.address === address) return;
    this.#watched.set(resource, { address, isUsable: false });
    this.#check();
  }

  forget(resource: string): void {
    this.#watched.delete(resource);
  }

  #check(): void {
    if (this.#watched.size === 0) return;
    // Listen before looking, so that no change falls in between.
    this.#isListening ||= this.#options.onNextChange(() => {
      this.#isListening = false;
      this.#check();
    });
    const usable = usableAddresses();
    if (usable === undefined) return;
    for (const [resource, watched] of this.#watched) {
      if (watched.isUsable && !usable.has(watched.address)) this.#options.onLost(resource);
      watched.isUsable = usable.has(watched.address);
    }
  }
}

/** Node omits the interfaces that are down or have no carrier. Returns undefined if the host is out of descriptors. */
function usableAddresses(): Set<string> | undefined {
  try {
    return new Set(
      Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)),
    );
  } catch {
    return undefined;
  }
}
