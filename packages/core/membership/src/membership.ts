import { assert } from '@holdfast/ports';
import { type Core, send } from './core.ts';
import { evaluatePeer } from './failure-detection.ts';
import type { Message, OwnHealth, OwnProgress } from './message.ts';
import { type MembershipOptions, resolveOptions } from './options.ts';
import type { LinkView, Outputs, PeerProgress, PeerState, PeerView } from './outputs.ts';
import { OwnHealthMonitor } from './own-health.ts';
import {
  directContactMs,
  discountPause,
  isTolerated,
  lastReceivedMs,
  newLink,
  newPeer,
  type Peer,
  provenContactMs,
} from './peer.ts';
import { receive } from './receive.ts';
import { answerUnmonitored } from './unmonitored.ts';

/** Fraction of the interval by which a heartbeat is delayed so that it can be coalesced; exceeds network jitter. */
const coalesceSlackFraction = 1 / 8;

/** Longer than a node that starts needs to connect to all others, and shorter than the wait after a network outage. */
const REACH_SETTLING_MS = 3000;

/** A peer to monitor, and the names of the links to it. */
export interface PeerDefinition {
  readonly name: string;
  readonly links: readonly string[];
  /** Leaves do not monitor each other, so no leaf is asked to probe another. Default false. */
  readonly isLeaf?: boolean;
}

/**
 * One node's failure detector. It does no I/O and reads no clock: the caller supplies time and messages, and executes
 * the effects that `takeOutputs` returns. `nowMs` is always the node's own monotonic clock.
 *
 * It only observes and reports. A peer that is reported lost keeps its vote and its resources until the leader acts on
 * the report (rule 8).
 */
export class Membership {
  readonly #core: Core;
  #given: MembershipOptions;
  /** The number of unreached peers in this node's heartbeats, and since when. */
  #announced = { count: 0, sinceMs: Number.NEGATIVE_INFINITY };

  /**
   * @param random seeded generator of numbers in [0, 1), used to choose peers for indirect probes
   * @param ownProgress returns what each heartbeat says about this node's progress
   */
  constructor(
    options: MembershipOptions,
    peers: readonly PeerDefinition[],
    random: () => number,
    nowMs: number,
    ownProgress: () => OwnProgress | undefined = () => undefined,
  ) {
    this.#given = options;
    this.#core = {
      options: resolveOptions(options),
      random,
      ownProgress,
      peers: new Map(),
      ownHealth: new OwnHealthMonitor(),
      startedMs: nowMs,
      nowMs,
      left: false,
      sequence: 0,
      lastHeartbeatMs: Number.NEGATIVE_INFINITY,
      nextHeartbeatMs: nowMs,
      deadlineMs: nowMs,
      messages: [],
      events: [],
    };
    this.setPeers(peers, nowMs);
  }

  /** Sets the peers to monitor. Known peers and links keep their history; others are removed without an event. */
  setPeers(definitions: readonly PeerDefinition[], nowMs: number): void {
    const core = this.#core;
    this.#advance(nowMs);
    const sorted = [...definitions].sort((left, right) => (left.name < right.name ? -1 : 1));
    const before = new Map(core.peers);
    core.peers.clear();
    for (const { name, links, isLeaf = false } of sorted) {
      assert(name !== core.options.self && !core.peers.has(name), 'a peer must be listed only once', {
        name,
      });
      const peer = before.get(name) ?? newPeer(name, links, core.nowMs);
      peer.links = links.map((link) => peer.links.find((known) => known.name === link) ?? newLink(link));
      peer.isLeaf = isLeaf;
      core.peers.set(name, peer);
    }
    core.deadlineMs = core.nowMs;
  }

  /** Changes the intervals and timeouts. Silences that have begun are judged by the new values. */
  retime(timing: Pick<MembershipOptions, 'intervalMs' | 'timeoutMs' | 'toleranceMs'>, nowMs: number): void {
    const core = this.#core;
    this.#advance(nowMs);
    this.#given = { ...this.#given, ...timing };
    core.options = resolveOptions(this.#given);
    core.nextHeartbeatMs = Math.min(core.nextHeartbeatMs, core.nowMs + core.options.intervalMs);
    if (!core.left) core.deadlineMs = core.nowMs;
  }

  /** Ends the tolerance for a peer's current silence, because the caller knows that the peer is down. */
  reportDown(name: string, nowMs: number): void {
    const core = this.#core;
    const peer = core.peers.get(name);
    this.#advance(nowMs);
    if (peer) peer.isReportedDown = true;
    if (!core.left) core.deadlineMs = core.nowMs;
  }

  /** Returns until when the silence of a peer is tolerated, whatever its state; -Infinity if it is not. */
  toleratedUntilMs(name: string): number {
    const { options, peers } = this.#core;
    const peer = peers.get(name);
    if (!peer || options.toleranceMs === 0 || !isTolerated(peer)) return Number.NEGATIVE_INFINITY;
    return directContactMs(peer, options.intervalMs) + options.toleranceMs;
  }

  /**
   * The number of peers that this node does not reach directly. A peer that is back counts as reached once contact has
   * been steady for one return window, however long flap damping lasts, which differs from node to node.
   */
  get unreached(): number {
    const { peers, options, nowMs } = this.#core;
    let count = 0;
    for (const peer of peers.values()) {
      if (peer.state === 'alive' || peer.state === 'suspected') continue;
      if (peer.health === 'lossy' || nowMs - this.steadySinceMs(peer.name) < options.returnWindowMs) count++;
    }
    return count;
  }

  /**
   * Returns how many more nodes a live peer misses than this node; negative if it misses fewer. The result is 0 until
   * both numbers have settled, because nodes do not notice a loss or a return at the same time.
   */
  reachDeficit(name: string): number {
    const { peers, options, nowMs } = this.#core;
    const peer = peers.get(name);
    const { count, sinceMs } = this.#announced;
    if (peer?.state !== 'alive' || peer.unreached === count) return 0;
    const settlingMs = Math.max(REACH_SETTLING_MS, 2 * options.intervalMs);
    return nowMs - Math.max(sinceMs, peer.unreachedSinceMs, peer.aliveSinceMs) < settlingMs
      ? 0
      : peer.unreached - count;
  }

  /** Advances time. Call it at `nextDeadlineMs()`; a much later call is treated as a pause of this node. */
  tick(nowMs: number): void {
    const core = this.#core;
    this.#advance(nowMs);
    if (core.left) return;
    if (core.nowMs >= core.nextHeartbeatMs) this.#sendHeartbeats(core.options.intervalMs);
    this.#evaluateAll();
  }

  /**
   * Sends heartbeats together with the reply to another periodic message, so that sender and receivers wake once per
   * interval instead of twice. The next heartbeat is scheduled slightly late so that it can be coalesced too. If a
   * heartbeat was just sent, none is sent now, and later ones are delayed until the two schedules align.
   */
  coalesceHeartbeat(nowMs: number): void {
    const core = this.#core;
    this.#advance(nowMs);
    if (core.left) return;
    const { intervalMs } = core.options;
    const gapMs = Math.round(intervalMs * (1 + coalesceSlackFraction));
    if (core.nowMs < core.lastHeartbeatMs + intervalMs / 2) {
      core.nextHeartbeatMs = core.lastHeartbeatMs + gapMs;
      return;
    }
    this.#sendHeartbeats(gapMs);
    this.#evaluateAll();
  }

  #evaluateAll(): void {
    const core = this.#core;
    if (core.ownHealth.update(core.peers, core.nowMs, core.options)) {
      const { health, lateMs } = core.ownHealth;
      core.events.push({ type: 'own-health-changed', health, lateMs: health === 'late' ? lateMs : 0 });
    }
    let deadlineMs = core.nextHeartbeatMs;
    for (const peer of core.peers.values()) deadlineMs = Math.min(deadlineMs, evaluatePeer(core, peer));
    core.deadlineMs = deadlineMs;
  }

  /** Returns the time at which `tick` is next due, or Infinity after `leave`. */
  nextDeadlineMs(): number {
    return this.#core.deadlineMs;
  }

  /** Handles a peer's message. The caller must have validated the sender and the shape (`isMembershipMessage`). */
  receive(from: string, link: string, message: Message, nowMs: number): void {
    this.#advance(nowMs);
    if (!this.#core.left) receive(this.#core, from, link, message);
  }

  /** Handles a message from a node that this node does not monitor, but that monitors this node. */
  answer(from: string, link: string, message: Message, nowMs: number): void {
    this.#advance(nowMs);
    if (!this.#core.left) answerUnmonitored(this.#core, from, link, message);
  }

  /** Announces a clean shutdown on all links, so that it is not taken for a failure, and stops sending. */
  leave(nowMs: number): void {
    const core = this.#core;
    this.#advance(nowMs);
    if (core.left) return;
    core.left = true;
    core.deadlineMs = Number.POSITIVE_INFINITY;
    const message = { type: 'goodbye', incarnation: core.options.incarnation } as const;
    for (const peer of core.peers.values()) for (const link of peer.links) send(core, peer, link, message);
  }

  /** Returns the pending effects. Call it after every input. */
  takeOutputs(): Outputs {
    const core = this.#core;
    const { messages, events } = core;
    core.messages = [];
    core.events = [];
    return { messages, events };
  }

  /** True if `takeOutputs` would return anything. */
  hasOutputs(): boolean {
    const core = this.#core;
    return core.messages.length > 0 || core.events.length > 0;
  }

  get ownHealth(): OwnHealth {
    return this.#core.ownHealth.health;
  }

  /** Returns the view of one peer, or undefined if it is not monitored. */
  peer(name: string): PeerView | undefined {
    const peer = this.#core.peers.get(name);
    return peer === undefined ? undefined : viewOf(peer);
  }

  /** Returns what a peer that is in contact says about its progress; undefined if nothing waits. */
  progressOf(name: string): PeerProgress | undefined {
    const peer = this.#core.peers.get(name);
    return peer?.state === 'alive' ? peer.progress : undefined;
  }

  /** Returns only a peer's state. Cheaper than `peer`, for callers that check on every heartbeat. */
  stateOf(name: string): PeerState | undefined {
    return this.#core.peers.get(name)?.state;
  }

  /**
   * Returns the latest time of confirmed two-way contact with a peer on any link, or -Infinity if there was none. This
   * ignores the peer's state, so it includes a peer that flap damping does not yet count as alive.
   */
  contactMs(name: string): number {
    const peer = this.#core.peers.get(name);
    return peer ? provenContactMs(peer, this.#core.options.intervalMs) : Number.NEGATIVE_INFINITY;
  }

  /**
   * Returns the time since which two-way contact with a peer has had no gap as long as the failure timeout. A pause of
   * this node also counts as a gap. Returns Infinity if there is currently no contact.
   */
  steadySinceMs(name: string): number {
    const { nowMs, options, peers } = this.#core;
    const isSilent = nowMs - this.contactMs(name) >= options.timeoutMs;
    return isSilent ? Number.POSITIVE_INFINITY : (peers.get(name)?.steadySinceMs ?? nowMs);
  }

  /** Returns all peers, sorted by name. */
  peers(): PeerView[] {
    return [...this.#core.peers.values()].map(viewOf);
  }

  #advance(nowMs: number): void {
    const core = this.#core;
    if (nowMs <= core.nowMs) return;
    core.nowMs = nowMs;
    const lateMs = nowMs - core.deadlineMs;
    if (core.left || lateMs <= core.options.lateLimitMs) return;
    // This node was paused or starved of CPU and could receive nothing, so that time does not count against its peers.
    for (const peer of core.peers.values())
      discountPause(peer, { lateMs, nowMs, timeoutMs: core.options.timeoutMs });
    core.ownHealth.noteLate(lateMs, nowMs, core.options);
    core.deadlineMs = nowMs;
  }

  #sendHeartbeats(nextInMs: number): void {
    const core = this.#core;
    core.sequence++;
    core.lastHeartbeatMs = core.nowMs;
    core.nextHeartbeatMs = core.nowMs + nextInMs;
    const { incarnation } = core.options;
    const { health } = core.ownHealth;
    const { unreached } = this;
    const progress = core.ownProgress();
    if (unreached !== this.#announced.count) this.#announced = { count: unreached, sinceMs: core.nowMs };
    for (const peer of core.peers.values()) {
      if (peer.state === 'left') continue;
      for (const link of peer.links) {
        const { sequence, nowMs: sentAtMs } = core;
        const beat = {
          type: 'heartbeat',
          incarnation,
          sequence,
          sentAtMs,
          // Without an echo, even a peer that does not know the field `yields` loses contact.
          echoMs: progress?.yields ? -1 : link.echoMs,
          health,
          ...(unreached > 0 && { unreached }),
          ...(progress && { progress }),
        } as const;
        send(core, peer, link, beat);
      }
    }
  }
}

function viewOf(peer: Peer): PeerView {
  return {
    name: peer.name,
    state: peer.state,
    incarnation: peer.incarnation,
    lastHeardMs: finiteOrUndefined(lastReceivedMs(peer)),
    aliveSinceMs: peer.aliveSinceMs,
    health: peer.health,
    unreached: peer.unreached,
    isReportedDown: peer.isReportedDown,
    links: peer.links.map(
      ({ name, up, receivedMs: atMs }): LinkView => ({
        link: name,
        up,
        lastHeardMs: finiteOrUndefined(atMs),
      }),
    ),
  };
}

function finiteOrUndefined(atMs: number): number | undefined {
  return Number.isFinite(atMs) ? atMs : undefined;
}
