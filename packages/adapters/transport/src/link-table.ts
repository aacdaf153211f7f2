import type { LinkState, TransportPeer } from '@holdfast/ports';
import type { Connection, Stream } from '@libp2p/interface';
import { abortConnection } from './abort-connection.ts';
import { LinkConnection } from './link-connection.ts';
import { movedAddress } from './peer-address.ts';
import type { PeerDirectory } from './peer-directory.ts';
import { PeerLink, type PeerLinkOwner } from './peer-link.ts';

/** How recently a peer must have sent data to count as reachable; longer than the heartbeat interval. */
const REACHABLE_WITHIN_MS = 1000;

export class LinkTable {
  readonly #directory: PeerDirectory;
  readonly #owner: PeerLinkOwner;
  #links = new Map<string, PeerLink[]>();

  constructor(directory: PeerDirectory, owner: PeerLinkOwner) {
    this.#directory = directory;
    this.#owner = owner;
  }

  /** Reconciles the links with the peer directory: closes those of removed or changed peers, dials new ones. */
  update(): void {
    const next = new Map<string, PeerLink[]>();
    const added: PeerLink[] = [];
    for (const peer of this.#directory.all()) {
      const old = this.#links.get(peer.name);
      if (old?.[0] && isSamePeer(old[0].peer, peer)) {
        for (const link of old) link.updatePeer(peer);
        next.set(peer.name, old);
        this.#links.delete(peer.name);
        continue;
      }
      // A joiner's addresses are unknown until it has joined, so it gets a single link.
      const count = Math.max(Math.min(peer.addresses.length, this.#owner.ownLinks), 1);
      const links = Array.from({ length: count }, (_unused, link) => new PeerLink(peer, link, this.#owner));
      next.set(peer.name, links);
      added.push(...links);
    }
    const gone = this.#links;
    this.#links = next;
    for (const link of [...gone.values()].flat()) link.close(new Error('the peer left or changed'));
    for (const link of added) link.dialNow();
  }

  of(name: string): readonly PeerLink[] {
    return this.#links.get(name) ?? [];
  }

  all(): PeerLink[] {
    return [...this.#links.values()].flat();
  }

  /** Accepts an inbound link stream. The stream becomes a link once its hello gives the link number. */
  accept(stream: Stream, connection: Connection): void {
    let link: PeerLink | undefined;
    const peer = this.#directory.byId(connection.remotePeer.toString());
    if (!peer) {
      abortConnection(connection, new Error('not a cluster node'));
      return;
    }
    if (peer.role === 'asker') {
      abortConnection(connection, new Error('the peer is not allowed to open a link'));
      return;
    }
    const isKnock = this.#owner.dials(peer);
    if (isKnock) this.handleKnock(peer.name, connection.timeline.open);
    new LinkConnection(connection, stream, this.#owner.limits, {
      onHello: (ready, index) => {
        if (isKnock) {
          const knocked = this.of(peer.name)[index];
          knocked?.disown();
          const moved = movedAddress(peer.addresses, index, connection.remoteAddr);
          if (moved !== undefined) void knocked?.follow(moved);
          ready.close(new Error('links to this peer must be outbound'));
          return;
        }
        link = this.of(peer.name)[index];
        if (link && link.peer.peerId === peer.peerId) link.accept(ready);
        else ready.close(new Error(`the peer has no link ${index}`));
      },
      onFrame: (_ready, payload) => link?.receive(payload),
      onClosed: (closed, reason) => link?.handleClosed(closed, reason),
    });
  }

  /**
   * Returns the best connected link to a peer. Links that are delivering data are preferred, then those that have not
   * failed recently, then those that have not gone silent. Among equals the first link wins.
   */
  best(name: string): PeerLink | undefined {
    const connected = this.of(name).filter((link) => link.current);
    if (connected.length < 2) return connected[0];
    const { stuckMs, lagMs } = this.#owner.timing;
    const nowMs = performance.now();
    const delivering = this.#delivering(connected, nowMs);
    const trusted = (links: PeerLink[]) => links.filter((link) => !link.isPenalized(nowMs));
    const choices = [trusted(delivering), delivering, trusted(connected), connected];
    const candidates = choices.find(({ length }) => length > 0)!;
    const shortestSilenceMs = Math.min(...candidates.map((link) => link.current!.silentMs(nowMs)));
    const chosen = candidates.find((link) => link.current!.silentMs(nowMs) <= shortestSilenceMs + lagMs);
    // Receiving data does not prove that the outbound direction works, so verify it with a ping.
    chosen?.current?.ping(nowMs, stuckMs);
    return chosen;
  }

  /** Returns whether either side doubts a stream between them. */
  needsCopies(name: string): boolean {
    const nowMs = performance.now();
    // The peer repeats its request with each copy, so at least once per heartbeat.
    const askedSinceMs = nowMs - 4 * this.#owner.timing.silentMs;
    return this.of(name).some((link) => link.datagrams.askedMs > askedSinceMs || link.isTroubled(nowMs));
  }

  /** Implements `Transport.sendCopy`. */
  sendCopy(name: string, bytes: Uint8Array, only: number | undefined): void {
    const links = this.of(name).filter(
      ({ datagrams, peer }) => datagrams.isOffered && peer.role === 'member',
    );
    const nowMs = performance.now();
    const isAsking = links.some((link) => link.isTroubled(nowMs));
    const best = only === undefined ? this.best(name) : undefined;
    for (const link of links) {
      if (only === undefined || only === link.link) link.datagrams.send(bytes, isAsking);
      if (only === undefined && link !== best) link.send(bytes);
    }
  }

  /**
   * Handles a knock: a peer that this side dials has started or lost a link. Redials the peer's quiet links.
   * @param openedMs when the knock's TCP connection was made, in epoch milliseconds
   */
  handleKnock(name: string, openedMs: number): void {
    const nowMs = performance.now();
    const doubtfulMs = this.#owner.timing.silentMs;
    for (const link of this.of(name)) {
      if (!link.current || link.current.silentMs(nowMs) > doubtfulMs) link.answerKnock(Date.now() - openedMs);
    }
  }

  /** Returns whether data was recently received from the peer on any link. */
  isReachable(name: string): boolean {
    const nowMs = performance.now();
    return this.of(name).some(
      (link) => (link.current?.silentMs(nowMs) ?? Number.POSITIVE_INFINITY) < REACHABLE_WITHIN_MS,
    );
  }

  check(): void {
    const nowMs = performance.now();
    for (const links of this.#links.values()) {
      const delivering = this.#delivering(links, nowMs);
      const receivedAtMs = lastReceivedMs(links, nowMs);
      for (const link of links) {
        const isPingOverdue = link.current?.isPingOverdue(receivedAtMs, this.#owner.timing.stallMs);
        if (isPingOverdue && delivering.length > 0) link.closeAndPenalize(nowMs);
        else link.check(nowMs);
      }
    }
  }

  /** Returns the links that appear to be delivering outbound data. */
  #delivering(links: readonly PeerLink[], nowMs: number): PeerLink[] {
    const { stuckMs } = this.#owner.timing;
    const receivedAtMs = lastReceivedMs(links, nowMs);
    return links.filter(
      ({ current }) =>
        current && !current.isStuck(nowMs, stuckMs) && !current.isPingOverdue(receivedAtMs, stuckMs),
    );
  }

  states(): LinkState[] {
    return this.all()
      .filter((link) => link.peer.role === 'member' && link.peer.contact === undefined)
      .map(linkState);
  }

  closeAll(): void {
    for (const link of this.all()) link.close();
    this.#links = new Map();
  }
}

function lastReceivedMs(links: readonly PeerLink[], nowMs: number): number {
  return Math.max(
    ...links.map(({ current }) => nowMs - (current?.silentMs(nowMs) ?? Number.POSITIVE_INFINITY)),
  );
}

export function linkState(link: PeerLink): LinkState {
  const { receivedMs, isBlocked, losesLarge } = link.datagrams;
  return {
    peer: link.peer.name,
    link: link.link,
    connected: link.current !== undefined,
    queuedBytes: link.current?.queuedBytes ?? 0,
    silentMs: link.current?.silentMs(performance.now()) ?? Number.POSITIVE_INFINITY,
    roundTripMs: link.current?.roundTripMs,
    reconnections: Math.max(0, link.connections - 1),
    ...(receivedMs === undefined ? {} : { datagramSilentMs: performance.now() - receivedMs }),
    ...(isBlocked ? { areDatagramsBlocked: true } : {}),
    ...(losesLarge ? { losesLargePackets: true } : {}),
  };
}

/** Returns whether two entries describe the same peer and links, even if the addresses have changed. */
function isSamePeer(one: TransportPeer, other: TransportPeer): boolean {
  const hasAsMany = one.addresses.length === other.addresses.length;
  return one.peerId === other.peerId && one.role === other.role && hasAsMany;
}
