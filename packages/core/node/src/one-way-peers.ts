import type { Membership } from '@holdfast/membership';
import type { Timing } from './timing.ts';

/**
 * How long a peer stays marked at least, in milliseconds. A path that drops only large packets works briefly after each
 * reconnect.
 */
const RETENTION_MS = 60_000;

/** A loss of two-way contact with one incarnation of a peer. */
interface ContactLoss {
  readonly incarnation: number | undefined;
  /** The time of the last two-way contact, which identifies the loss. */
  readonly contactMs: number;
  /** Whether it began with silence or a pause. After those, one direction of a connection can resume seconds late. */
  readonly isExplained: boolean;
  /** When a loss of contact with this incarnation was last found to be one-way. */
  readonly oneWayMs: number;
  readonly detectionMs: number;
  /** Until when either daemon had only just started, and so was busy enough to answer late. */
  readonly settledMs: number;
}

/** Tracks peers whose messages arrive but that do not receive this node's: a network fault, not a dead node. */
export class OneWayPeers {
  readonly #self: string;
  readonly #membership: Membership;
  readonly #losses = new Map<string, ContactLoss>();
  readonly #startedMs: number;
  readonly #restartedMs = new Map<string, number>();

  constructor(self: string, membership: Membership, nowMs: number) {
    this.#startedMs = nowMs;
    this.#self = self;
    this.#membership = membership;
  }

  noteRestart(name: string, nowMs: number): void {
    this.#restartedMs.set(name, nowMs);
  }

  /** Call it when a peer is suspected, and again when contact is lost. It must be heard both times. */
  check(name: string, nowMs: number, { detectionMs, settlingMs }: Timing): void {
    const membership = this.#membership;
    const { incarnation, health, lastHeardMs = Number.NEGATIVE_INFINITY } = membership.peer(name) ?? {};
    const contactMs = membership.contactMs(name);
    const known = this.#losses.get(name);
    const last = known?.incarnation === incarnation ? known : undefined;
    const isExplained =
      nowMs - lastHeardMs >= detectionMs / 2 ||
      health === 'late' ||
      membership.ownHealth === 'late' ||
      // If either node has just started, the peer has had no time to receive anything.
      !Number.isFinite(contactMs) ||
      // A peer that resumes first answers its backlog, which yields a contact that is newer but has already expired.
      (last?.isExplained === true && (last.contactMs === contactMs || nowMs - contactMs >= detectionMs));
    const earlierMs = last && !isExplained ? last.oneWayMs : Number.NEGATIVE_INFINITY;
    const oneWayMs = !isExplained && nowMs - contactMs >= detectionMs ? nowMs : earlierMs;
    const settledMs = (this.#restartedMs.get(name) ?? this.#startedMs) + settlingMs;
    this.#losses.set(name, { incarnation, contactMs, isExplained, oneWayMs, detectionMs, settledMs });
  }

  /** Describes the network fault and its likely cause. Returns undefined if none is known, or the peer is silent. */
  problem(name: string, nowMs: number): string | undefined {
    const loss = this.#losses.get(name);
    if (!loss || !Number.isFinite(loss.oneWayMs)) return undefined;
    const isInContact = nowMs - this.#membership.contactMs(name) < loss.detectionMs;
    // A loss that begins before both daemons have settled counts only afterwards, and only while it lasts.
    const isRetained = loss.oneWayMs >= loss.settledMs && nowMs - loss.oneWayMs < RETENTION_MS;
    if (nowMs < loss.settledMs || (isInContact && !isRetained)) return undefined;
    const { incarnation, lastHeardMs = Number.NEGATIVE_INFINITY } = this.#membership.peer(name) ?? {};
    if (incarnation !== loss.incarnation || nowMs - lastHeardMs >= loss.detectionMs / 2) return undefined;
    return (
      `${this.#self} receives heartbeats from ${name}, but not the reverse: the network between them drops ` +
      'either large packets (the path MTU is smaller than the MTU of the nodes) or all packets in one direction'
    );
  }
}
