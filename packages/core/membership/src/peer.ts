import { type FlapDamping, newFlapDamping } from './flap-damping.ts';
import type { OwnHealth } from './message.ts';
import type { PeerProgress, PeerState } from './outputs.ts';

const never = Number.NEGATIVE_INFINITY;

/** A daemon that has restarted this often, each time this soon after the last, is in a crash loop. */
const CRASH_LOOP = { restarts: 5, withinMs: 10_000 };

/** One network path to a peer. */
export interface Link {
  readonly name: string;
  up: boolean;
  /** Time of the last message received on this link. */
  receivedMs: number;
  /** Send time of this node's latest heartbeat or probe that the peer has echoed on this link. */
  echoedMs: number;
  /** The peer's latest `sentAtMs`, to be echoed; -1 if none. */
  echoMs: number;
  /** The `sentAtMs` of the peer's latest probe that was answered. */
  answeredMs: number;
}

/** The failure detector's state for one peer. */
export interface Peer {
  readonly name: string;
  links: Link[];
  /** See `PeerDefinition`. */
  isLeaf: boolean;
  state: PeerState;
  incarnation: number | undefined;
  health: OwnHealth;
  /** Time at which monitoring started. Until the first contact, silence is measured from this time. */
  watchedSinceMs: number;
  /** The latest time at which another node, named in `via`, was in contact with the peer. */
  indirectMs: number;
  via: string;
  nextProbeMs: number;
  nextRequestMs: number;
  /** Number of indirect probe requests sent since the last contact with the peer. */
  indirectRequests: number;
  indirectReplies: number;
  /** The latest heartbeat round received from the peer. */
  sequence: number;
  lossRate: number;
  /** Nodes awaiting an indirect probe result for this peer, each with the time its request expires. */
  readonly requesters: Map<string, number>;
  readonly returning: FlapDamping;
  aliveSinceMs: number;
  /** Time since which contact over all links has had no gap as long as the failure timeout. */
  steadySinceMs: number;
  /** The last time at which no node had reached the peer for the failure timeout. */
  silentAtMs: number;
  /** Whether the caller knows that waiting for the end of the current silence is useless. */
  isReportedDown: boolean;
  /** The number of restarts in quick succession, and the time of the last one. */
  restarts: number;
  restartedMs: number;
  /** The number of nodes that the peer does not reach directly. */
  unreached: number;
  unreachedSinceMs: number;
  progress: PeerProgress | undefined;
}

export function newPeer(name: string, links: readonly string[], nowMs: number): Peer {
  return {
    name,
    links: links.map((link) => newLink(link)),
    isLeaf: false,
    state: 'waiting',
    incarnation: undefined,
    health: 'good',
    watchedSinceMs: nowMs,
    indirectMs: never,
    via: '',
    nextProbeMs: never,
    nextRequestMs: never,
    indirectRequests: 0,
    indirectReplies: 0,
    sequence: -1,
    lossRate: 0,
    requesters: new Map(),
    returning: newFlapDamping(),
    aliveSinceMs: nowMs,
    steadySinceMs: nowMs,
    silentAtMs: never,
    isReportedDown: false,
    restarts: 0,
    restartedMs: never,
    unreached: 0,
    unreachedSinceMs: never,
    progress: undefined,
  };
}

export function newLink(name: string): Link {
  return { name, up: false, receivedMs: never, echoedMs: never, echoMs: -1, answeredMs: never };
}

/**
 * Returns the latest time at which a link was known to work in both directions. The echo arrives with the peer's next
 * heartbeat and may miss one, so two intervals are allowed for it.
 */
export function linkContactMs(link: Link, intervalMs: number): number {
  return Math.min(link.receivedMs, link.echoedMs + 2 * intervalMs);
}

/** Returns the time of the latest direct contact, or the start of monitoring if that is later. */
export function directContactMs(peer: Peer, intervalMs: number): number {
  return Math.max(peer.watchedSinceMs, provenContactMs(peer, intervalMs));
}

/** Returns the time of the latest two-way contact on any link; -Infinity if none in this incarnation. */
export function provenContactMs(peer: Peer, intervalMs: number): number {
  let contactMs = never;
  for (const link of peer.links) contactMs = Math.max(contactMs, linkContactMs(link, intervalMs));
  return contactMs;
}

/** Returns the time of the last message received from the peer on any link. */
export function lastReceivedMs(peer: Peer): number {
  let latestMs = never;
  for (const link of peer.links) latestMs = Math.max(latestMs, link.receivedMs);
  return latestMs;
}

/** Returns whether the peer's silence is tolerated. A crash loop would otherwise never count as a failure. */
export function isTolerated(peer: Peer): boolean {
  const isLooping =
    peer.restarts >= CRASH_LOOP.restarts && lastReceivedMs(peer) - peer.restartedMs < CRASH_LOOP.withinMs;
  return !peer.isReportedDown && !isLooping;
}

/** Returns the link with the most recent traffic, for messages that are sent on one link only. */
export function bestLink(peer: Peer): Link | undefined {
  let best: Link | undefined;
  for (const link of peer.links) if (best === undefined || link.receivedMs > best.receivedMs) best = link;
  return best;
}

/** Returns the peer's link with the given name, if any. Uses a plain loop, as it runs for every message. */
export function linkOf(peer: Peer, name: string): Link | undefined {
  for (const link of peer.links) if (link.name === name) return link;
  return undefined;
}

/** Discards the state of the peer's previous incarnation. */
export function resetForIncarnation(peer: Peer, incarnation: number, nowMs: number): void {
  peer.restarts = nowMs - peer.restartedMs < CRASH_LOOP.withinMs ? peer.restarts + 1 : 0;
  peer.restartedMs = nowMs;
  peer.isReportedDown = false;
  peer.incarnation = incarnation;
  peer.sequence = -1;
  peer.progress = undefined;
  peer.lossRate = 0;
  peer.indirectMs = never;
  peer.watchedSinceMs = nowMs;
  for (const link of peer.links) {
    link.receivedMs = never;
    link.echoedMs = never;
    link.echoMs = -1;
    link.answeredMs = never;
  }
}

/** Shifts a peer's contact times by the length of this node's pause, so that the pause does not count as silence. */
export function discountPause(
  peer: Peer,
  { lateMs, nowMs, timeoutMs }: { lateMs: number; nowMs: number; timeoutMs: number },
): void {
  if (lateMs >= timeoutMs) peer.steadySinceMs = nowMs;
  peer.watchedSinceMs = Math.min(nowMs, peer.watchedSinceMs + lateMs);
  peer.indirectMs = Math.min(nowMs, peer.indirectMs + lateMs);
  for (const link of peer.links) {
    link.receivedMs = Math.min(nowMs, link.receivedMs + lateMs);
    link.echoedMs = Math.min(nowMs, link.echoedMs + lateMs);
  }
}
