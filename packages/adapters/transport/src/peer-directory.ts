import type { TransportPeer } from '@holdfast/ports';
import { normalPeerId } from './identity.ts';

/** The allow-list of peers, indexed by name and by PeerId. */
export class PeerDirectory {
  readonly #ownPeerId: string;
  /** Whether this side dials every peer. True for a joiner, which does not listen. */
  readonly #dialsAll: boolean;
  #byName = new Map<string, TransportPeer>();
  #byId = new Map<string, TransportPeer>();

  constructor(ownPeerId: string, dialsAll: boolean) {
    this.#ownPeerId = ownPeerId;
    this.#dialsAll = dialsAll;
  }

  /** Replaces the list, omitting this node's own entry. @throws Error if a PeerId is malformed */
  set(peers: readonly TransportPeer[]): void {
    const normal = peers
      .map((peer) => ({ ...peer, peerId: normalPeerId(peer.peerId) }))
      .filter((peer) => peer.peerId !== this.#ownPeerId);
    this.#byName = new Map(normal.map((peer) => [peer.name, peer]));
    this.#byId = new Map(normal.map((peer) => [peer.peerId, peer]));
  }

  all(): Iterable<TransportPeer> {
    return this.#byName.values();
  }

  byName(name: string): TransportPeer | undefined {
    return this.#byName.get(name);
  }

  byId(peerId: string): TransportPeer | undefined {
    return this.#byId.get(peerId);
  }

  /**
   * Returns whether this side dials the peer. Of two nodes, the one with the smaller PeerId dials, so that each link
   * has one connection. Joiners and peers without addresses are never dialled.
   */
  dials(peer: TransportPeer): boolean {
    if (peer.role !== 'member' || peer.addresses.length === 0) return false;
    return this.#dialsAll || this.#ownPeerId < peer.peerId;
  }
}
