import type { ReplicatedState } from '@holdfast/cluster-state';
import { type ClockReading, MAX_CLOCK_SKEW_MS } from '@holdfast/protocol';
import type { Timing } from './timing.ts';

/** How long a step of this host's clock is ignored if no peer can confirm or contradict it. */
const UNCONFIRMED_STEP_MS = 10 * 60_000;
/** How long a peer's reading counts, in detection timeouts. */
const READING_DETECTIONS = 3;

interface PeerClock {
  /** The best estimate. The true origin lies between this and `latestOriginMs`. */
  readonly originMs: number;
  readonly latestOriginMs: number;
  readonly heardMs: number;
}

export interface ClusterClockInit {
  readonly self: string;
  readonly timing: Pick<Timing, 'heartbeatMs' | 'detectionMs'>;
  readonly state: Pick<ReplicatedState, 'members' | 'audits'>;
  readonly nowMs: number;
  readonly wallMs: number;
}

/**
 * Computes the cluster's time from the wall clocks that heartbeats carry. It is this host's time while a majority agrees
 * with that, and otherwise the majority's. Without a majority, the clock that has not jumped is used.
 *
 * A clock is kept as its *origin*: the time that it shows when this node's monotonic clock is at zero. Readings therefore
 * stay current between heartbeats, and contradict a step of this host's clock in the very input that brings it.
 */
export class ClusterClock {
  readonly #init: ClusterClockInit;
  readonly #peers = new Map<string, PeerClock>();
  #hostOriginMs: number;
  #originMs: number;
  #followsHost = true;
  /** Whether a majority of clocks agrees on a time that is not this host's. */
  isOutvoted = false;
  /** Whether a majority has agreed on the time since this node started. */
  #isConfirmed = false;
  #chosenMs: number;
  /** When the time last was that of a real clock. */
  #backedMs: number;

  constructor(init: ClusterClockInit) {
    this.#init = init;
    this.#hostOriginMs = this.#originMs = init.wallMs - init.nowMs;
    this.#chosenMs = this.#backedMs = init.nowMs;
  }

  /** Returns the cluster's time, in epoch milliseconds. */
  timeAt(nowMs: number): number {
    return nowMs + this.#originMs;
  }

  /** Returns the time of this host's own wall clock. */
  hostTimeAt(nowMs: number): number {
    return nowMs + this.#hostOriginMs;
  }

  /** Takes a reading of this host's clock, and returns the cluster's time. Called in every step. */
  advance(nowMs: number, hostMs: number): number {
    const hasJumped = Math.abs(hostMs - this.hostTimeAt(nowMs)) > MAX_CLOCK_SKEW_MS;
    this.#hostOriginMs = hostMs - nowMs;
    if (hasJumped || nowMs >= this.#chosenMs + this.#init.timing.heartbeatMs) this.#choose(nowMs);
    else if (this.#followsHost) this.#originMs = this.#hostOriginMs;
    return this.timeAt(nowMs);
  }

  /** Takes the time in a peer's heartbeat, which the peer read between `echoMs` and `nowMs` of this node's clock. */
  observe(peer: string, wallMs: number, echoMs: number, nowMs: number): void {
    // The peer has not heard from this incarnation yet, so the heartbeat may be of any age.
    if (echoMs < this.#init.nowMs || echoMs > nowMs) return;
    const [earliestMs, latestOriginMs] = [wallMs - nowMs, wallMs - echoMs];
    if (!this.#peers.has(peer)) this.#chosenMs = Number.NEGATIVE_INFINITY;
    const knownMs = this.#peers.get(peer)?.originMs ?? earliestMs;
    // A heartbeat that was merely delayed fits the earlier estimate, and must not set the time back.
    const originMs = knownMs > earliestMs && knownMs <= latestOriginMs ? knownMs : earliestMs;
    this.#peers.set(peer, { originMs, latestOriginMs, heardMs: nowMs });
  }

  /** Returns the clocks of this node and of the peers that were heard recently, relative to this host's. */
  readings(nowMs: number): ClockReading[] {
    const { self, timing } = this.#init;
    const found = [{ node: self, clockAheadMs: 0, clockErrorMs: 0 }];
    for (const [node, { originMs, latestOriginMs, heardMs }] of this.#peers)
      if (nowMs - heardMs <= READING_DETECTIONS * timing.detectionMs)
        found.push({
          node,
          clockAheadMs: originMs - this.#hostOriginMs,
          clockErrorMs: latestOriginMs - originMs,
        });
    return found;
  }

  #choose(nowMs: number): void {
    const { members, audits } = this.#init.state;
    this.#chosenMs = nowMs;
    const clocks = this.readings(nowMs).map(({ clockAheadMs }) => clockAheadMs);
    const heldMs = this.#originMs - this.#hostOriginMs;
    // Before any agreement, the newest audit record rules out a clock that was reset to a time long past.
    const loggedMs = (audits.records.at(-1)?.atMs ?? 0) - this.hostTimeAt(nowMs);
    const hasMajority = (aheadMs: number) =>
      2 * clocks.filter((each) => agrees(each, aheadMs)).length > clocks.length;
    // The medians matter only if this host's clock has no majority. Sorting is slow on a voter of a large cluster.
    if (!hasMajority(0)) clocks.sort((one, other) => one - other);
    const medians = clocks.slice((clocks.length - 1) >> 1, (clocks.length >> 1) + 1);
    let aheadMs = [0, ...medians].find(hasMajority);
    this.isOutvoted = aheadMs !== undefined && aheadMs !== 0;
    if (clocks.length === 1) {
      const mayHold = members.size > 1 && nowMs < this.#backedMs + UNCONFIRMED_STEP_MS;
      if (mayHold) aheadMs = nearest([0, heldMs], this.#isConfirmed ? heldMs : Math.max(heldMs, loggedMs));
    } else if (aheadMs !== undefined) this.#isConfirmed = true;
    aheadMs ??= this.#isConfirmed ? nearest(clocks, heldMs) : nearest(medians, loggedMs);
    // Among clocks that agree, this host's is the most precise.
    this.#followsHost = agrees(aheadMs, 0);
    this.#originMs = this.#hostOriginMs + (this.#followsHost ? 0 : aheadMs);
    if (this.#followsHost || clocks.length > 1) this.#backedMs = nowMs;
  }
}

function agrees(oneMs: number, otherMs: number): boolean {
  return Math.abs(oneMs - otherMs) <= MAX_CLOCK_SKEW_MS;
}

function nearest(clocks: readonly number[], toMs: number): number {
  return clocks.reduce((best, each) => (Math.abs(each - toMs) < Math.abs(best - toMs) ? each : best));
}
