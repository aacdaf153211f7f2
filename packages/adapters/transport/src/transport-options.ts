import type { Logger } from '@holdfast/ports';
import { MAX_FRAME_BYTES, type MemberTiming } from '@holdfast/protocol';
import type { Identity } from './identity.ts';

/** Transport settings. All times are in milliseconds. */
export interface TransportOptions {
  /** Limits the TCP segments of a listening socket, and so of both directions of its connections. @default no limit */
  readonly limitSegments?: (descriptor: number) => void;
  readonly identity: Identity;
  /** One local `host:port` per link, by link number. Empty for a joiner, which only dials and does not listen. */
  readonly listen: readonly string[];
  /** Gossip topics that this node subscribes to. Default none. */
  readonly topics?: readonly string[];
  /** Request protocols a joiner may use. Default none. */
  readonly joinerProtocols?: readonly string[];
  /** Logger for rejected peers and link changes. Default: no logging. */
  readonly logger?: Logger;
  readonly timing?: Partial<TransportTiming>;
  readonly limits?: Partial<TransportLimits>;
}

/** Transport timeouts and delays. `TRANSPORT_TIMING` has the defaults. */
export interface TransportTiming {
  /**
   * Timeout for the TCP connect. Allow several round trips, since the first packet may be lost. A dead host delays only
   * its own link.
   */
  readonly dialTimeoutMs: number;
  /** Initial delay between dials of a link that is down. It doubles up to the maximum, with 25 % jitter. */
  readonly redialMinMs: number;
  /**
   * Maximum delay between dials. After a partition heals, a link is back within dialTimeoutMs + redialMaxMs; a peer
   * that starts announces itself at once. A shorter delay costs more SYN packets.
   */
  readonly redialMaxMs: number;
  /** Backoff between knocks, which the non-dialing side sends to prompt the other side to dial. */
  readonly knockMinMs: number;
  readonly knockMaxMs: number;
  /**
   * If nothing is received for this long after sending, the link is redialled while the old connection stays open,
   * because TCP would resume only after its retransmission backoff. Must be several heartbeat intervals.
   */
  readonly stallMs: number;
  /**
   * A stream that delivers no frame for this long is late, and copies are sent. If nothing is received for this long
   * after sending, the peer's host is also probed with TCP connects, and the link is redialled when one succeeds. Must
   * exceed the heartbeat interval. A longer value lets leases expire; a shorter one costs a dial when a peer is busy.
   */
  readonly silentMs: number;
  /**
   * Window updates also show the peer that a connection works, so they are not held once nothing else has been sent for
   * this long. Must exceed the heartbeat interval, or each heartbeat costs an update.
   */
  readonly quietMs: number;
  /**
   * Minimum time between two redials after a probe. It bounds the handshakes with a paused or overloaded peer, and
   * grows with the duration of the last one.
   */
  readonly redialGapMs: number;
  /** How long copies are sent after a stream was late. A lossy link is soon late again. */
  readonly troubleMs: number;
  /** Timeout of each TCP probe of a silent path; more than one round trip. */
  readonly probeTimeoutMs: number;
  /** A link is avoided if its send queue is stuck, or a ping is unanswered, for this long. */
  readonly stuckMs: number;
  /** A link is avoided if it is silent this much longer than another. Less than the heartbeat interval. */
  readonly lagMs: number;
  /**
   * Timeout from the TCP connect until the link is ready. Noise, yamux and the hello take seven round trips. An
   * authenticated inbound connection has the same time to send its hello. It must be generous: a busy node has many
   * handshakes in progress, and if they time out together and start again, none ever finishes.
   */
  readonly helloTimeoutMs: number;
  /** A link to a passive peer is closed after this long without a frame. Must be several heartbeat intervals. */
  readonly idleMs: number;
  readonly handlerTimeoutMs: number;
}

/** Limits on the memory that one peer can make this process use. */
export interface TransportLimits {
  /** Maximum payload of a frame, request or response. Memory is allocated only as bytes arrive. */
  readonly maxFrameBytes: number;
  /** Maximum bytes queued on one link; further frames are dropped. An empty queue accepts any valid frame. */
  readonly maxQueuedBytes: number;
  /** Maximum size of a gossip message in bytes. */
  readonly maxGossipBytes: number;
  /** Maximum size of a joiner's request in bytes. */
  readonly maxJoinerBytes: number;
  /** Maximum concurrent requests per peer and link. */
  readonly maxRequests: number;
}

export const TRANSPORT_TIMING: TransportTiming = {
  dialTimeoutMs: 1000,
  redialMinMs: 20,
  redialMaxMs: 300,
  knockMinMs: 250,
  knockMaxMs: 2000,
  stallMs: 2500,
  silentMs: 400,
  quietMs: 250,
  redialGapMs: 1000,
  troubleMs: 30_000,
  probeTimeoutMs: 300,
  stuckMs: 300,
  lagMs: 150,
  helloTimeoutMs: 10_000,
  idleMs: 5000,
  handlerTimeoutMs: 60_000,
};

/** Traffic must leave a failed link after one missed heartbeat, or the leases that it renews would expire. */
export function linkTiming({
  heartbeatIntervalMs,
  detectionTimeoutMs,
}: MemberTiming): Partial<TransportTiming> {
  const { lagMs, stuckMs, silentMs, quietMs } = TRANSPORT_TIMING;
  return {
    quietMs: Math.max(quietMs, 1.25 * heartbeatIntervalMs),
    lagMs: Math.min(lagMs, 0.75 * heartbeatIntervalMs),
    stuckMs: Math.min(stuckMs, 0.3 * detectionTimeoutMs),
    silentMs: Math.max(1.5 * heartbeatIntervalMs, Math.min(silentMs, 0.3 * detectionTimeoutMs)),
  };
}

export const TRANSPORT_LIMITS: TransportLimits = {
  maxFrameBytes: MAX_FRAME_BYTES,
  maxQueuedBytes: 16 * 1024 * 1024,
  maxGossipBytes: 1024 * 1024,
  maxJoinerBytes: 64 * 1024,
  maxRequests: 32,
};

/** Maximum number of links per node. A hello with a higher link number is rejected. */
export const MAX_LINKS = 8;
