import { isIP, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { WatchedAddress } from './spawn-protocol.ts';

export interface AddressWatcherOptions {
  /** Calls back once, at the next change of a link or an address. Returns false if it cannot. */
  readonly onNextChange: (callback: () => void) => boolean;
  readonly onLost: (resource: string) => void;
}

/**
 * Reports that a virtual IP of a resource has become unusable, because it was deleted or its interface is down or has
 * no carrier. It only observes. If it misses a change, the next monitor finds it.
 */
export class AddressWatcher {
  readonly #options: AddressWatcherOptions;
  readonly #watched = new Map<string, { readonly keys: readonly string[]; usable: readonly string[] }>();
  #isListening = false;

  constructor(options: AddressWatcherOptions) {
    this.#options = options;
  }

  watch(resource: string, addresses: readonly WatchedAddress[]): void {
    const keys = addresses.flatMap(({ address: ip, nic }) => {
      const version = isIP(ip);
      if (version === 0) return [];
      return keyOf(new SocketAddress({ address: ip, family: version === 4 ? 'ipv4' : 'ipv6' }).address, nic);
    });
    if (this.#isListening && this.#watched.get(resource)?.keys.join() === keys.join()) return;
    this.#watched.set(resource, { keys, usable: [] });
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
      if (watched.usable.some((key) => !usable.has(key))) this.#options.onLost(resource);
      watched.usable = watched.keys.filter((key) => usable.has(key));
    }
  }
}

/** Identifies an IPv6 address together with its interface. Node lists an IPv4 address under its label instead. */
function keyOf(address: string, nic: string | undefined): string {
  return nic !== undefined && address.includes(':') ? `${address}%${nic}` : address;
}

/** Node omits the interfaces that are down or have no carrier. Returns undefined if the host is out of descriptors. */
function usableAddresses(): Set<string> | undefined {
  try {
    return new Set(
      Object.entries(networkInterfaces()).flatMap(([name, all = []]) =>
        all.flatMap(({ address }) => [address, keyOf(address, name)]),
      ),
    );
  } catch {
    return undefined;
  }
}
