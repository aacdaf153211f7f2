import { NEVER } from '@holdfast/ports';
import type { LeaseDesk } from '../../authority/lease-desk.ts';
import { majoritySinceMs } from '../../authority/majority-contact.ts';
import type { NodeContext } from '../../node-context.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';

/** Detection times that a member has to be heard again while others are still in contact with it. */
const UNREACHABLE_FACTOR = 5;
/**
 * The same for one that answers this leader in the log: it is back, and its links have to prove themselves, which takes
 * up to 12 detection times after several losses.
 */
const FOLLOWING_FACTOR = 20;
/** So long after it came a machine may still be busy with its boot, probes and first starts, in detection times. */
const SETTLING_FACTOR = 10;

/** A member's time out of reach, as it was when it began. */
interface Silence {
  readonly sinceMs: number;
  /** The member had come only a short time before. */
  readonly isEarly: boolean;
  /** It is busy rather than dead, or nothing is lost by waiting. */
  readonly isForgiven: boolean;
  /** Until when it has time to be heard, for the links of all were cut; -Infinity: its own alone. */
  readonly returnsUntilMs: number;
  /** The log is about to call the member lost. */
  isDeclared: boolean;
}

/** Judges when a member out of reach may be declared lost, and whether its lease may be extended (rules 11 and 17). */
export class LossJudge {
  readonly #context: NodeContext;
  readonly #fencing: FenceCoordinator;
  readonly #leases: LeaseDesk;
  readonly #silences = new Map<string, Silence>();
  readonly #looked = new Set<string>();
  /** Not heard well since before this leader could decide anything. */
  readonly #inherited = new Set<string>();
  readonly #sinceMs: number;
  /** Since when this leader could have heard everybody. */
  readonly #listensSinceMs: number;
  /** The power of all had failed: who was not heard yet is no more lost than those who are here. */
  readonly #haveAllBooted: boolean;
  /** Members whose last life was lost while it settled. */
  readonly #lostEarly = new Set<string>();

  constructor(context: NodeContext, fencing: FenceCoordinator, leases: LeaseDesk) {
    this.#context = context;
    this.#fencing = fencing;
    this.#leases = leases;
    this.#sinceMs = context.nowMs;
    this.#listensSinceMs = context.tie.listensSinceMs ?? context.nowMs;
    this.#haveAllBooted = haveAllBooted(context);
  }

  /** Time from which this member may be declared lost. */
  lossDueMs(record: MemberRecord, state: string | undefined): number {
    const { name } = record;
    const { nowMs, timing } = this.#context;
    if (!this.#looked.has(name)) {
      this.#looked.add(name);
      this.#inherited.add(name);
    }
    if (state === 'alive' || state === 'suspected') {
      this.#inherited.delete(name);
      this.#silences.delete(name);
      return NEVER;
    }
    if (!this.#hasMajority()) {
      // It is this leader that is cut off. What it put into its log now would count once it is elected again.
      this.#inherited.add(name);
      return nowMs + timing.heartbeatMs;
    }
    const isBooting = this.#haveAllBooted && this.#context.membership.peer(name)?.incarnation === undefined;
    if (state === 'waiting' || state === undefined || isBooting)
      return this.#listensSinceMs + timing.startGraceMs;
    const silence = this.#silences.get(name) ?? this.#silenceOf(record);
    this.#silences.set(name, silence);
    if (this.#inherited.has(name) && this.#isBack(name, silence)) {
      // Once it has answered, the next silence is another one.
      const { consensus } = this.#context.replica;
      if (!silence.isDeclared && consensus.follows(name)) this.#silences.delete(name);
      return nowMs + timing.heartbeatMs;
    }
    if (this.#hasNothing(record) && this.#isHeard(name)) {
      // It is heard, and does not hear: its machine would be reset again and again, and nothing would be won by it.
      // Once it hears it gets the time that others get to be heard well.
      this.#silences.set(name, { ...silence, sinceMs: nowMs, isForgiven: true });
      return nowMs + timing.heartbeatMs;
    }
    const factor = this.#context.replica.consensus.follows(name) ? FOLLOWING_FACTOR : UNREACHABLE_FACTOR;
    const hasTime = state === 'unreachable' || silence.isForgiven;
    const silentMs = hasTime ? factor * timing.detectionMs : 0;
    const dueMs = Math.max(silence.sinceMs + silentMs, silence.returnsUntilMs);
    return this.isUnsafe() ? Math.max(dueMs, this.#unsafeDueMs(name)) : dueMs;
  }

  /** A majority has answered this leader lately: the time that its own authority lasts. */
  #hasMajority(): boolean {
    const { replica, nowMs, timing } = this.#context;
    return nowMs - (replica.consensus.quorumContactMs() ?? Number.NEGATIVE_INFINITY) < timing.leaseMs;
  }

  /** Notes that the log is about to call this member lost. */
  declared(name: string): void {
    const silence = this.#silences.get(name);
    if (silence) silence.isDeclared = true;
    if (silence?.isEarly) this.#lostEarly.add(name);
    else this.#lostEarly.delete(name);
  }

  /**
   * A busy machine that has just booted would be reset again and again. It gets time while its loss leaves nothing to
   * recover: it may start nothing yet (rule 6), and nothing is left of its lives before. With services it gets time
   * when its last life was lost as early.
   */
  #silenceOf(record: MemberRecord): Silence {
    const { name, sinceMs } = record;
    const { nowMs, wallMs, timing } = this.#context;
    const isEarly =
      sinceMs !== undefined && Math.abs(wallMs - sinceMs) < SETTLING_FACTOR * timing.detectionMs;
    const isForgiven = this.#hasNothing(record) || (isEarly && this.#lostEarly.has(name));
    const returnsUntilMs = this.#returnsUntilMs(name);
    if (returnsUntilMs > nowMs) this.#inherited.add(name);
    return { sinceMs: nowMs, isEarly, isForgiven, returnsUntilMs, isDeclared: false };
  }

  /**
   * Links that were cut together do not come back together. Whoever has just found a majority again cannot tell who is
   * dead of those whom it has not heard since; who was in contact with a majority all the time can.
   */
  #returnsUntilMs(name: string): number {
    const { membership, nowMs, timing } = this.#context;
    const sinceMs = Math.min(majoritySinceMs(this.#context), nowMs);
    const isCut = membership.stateOf(name) !== 'left' && membership.contactMs(name) < sinceMs;
    return isCut ? sinceMs + timing.linksReturnMs : Number.NEGATIVE_INFINITY;
  }

  /** It may start nothing yet, and nothing is left of its lives before. */
  #hasNothing({ name, probed }: MemberRecord): boolean {
    return !probed && !this.#context.replica.state.holdings.mayHold(name);
  }

  #isHeard(name: string): boolean {
    const { membership, nowMs, timing } = this.#context;
    const { lastHeardMs = Number.NEGATIVE_INFINITY } = membership.peer(name) ?? {};
    return nowMs - lastHeardMs < timing.detectionMs;
  }

  /**
   * A member that was out of reach before this leader was elected, and perhaps for this very reason: if it answers
   * now it is not lost, though its links have not proved themselves yet. One that is merely heard gets one
   * detection time to follow.
   */
  #isBack(name: string, { returnsUntilMs = this.#sinceMs }: Partial<Silence> = {}): boolean {
    const { replica, nowMs, timing } = this.#context;
    if (replica.consensus.follows(name)) return true;
    return nowMs < Math.max(this.#sinceMs, returnsUntilMs) + timing.detectionMs && this.#isHeard(name);
  }

  /** Rule 17's opt-out; never while fencing works. */
  isUnsafe(): boolean {
    return !this.#fencing.enabled && this.#context.replica.facts.value('unsafe-recovery');
  }

  /**
   * True if what this member holds ends with its loss. Only one that knows what is expected of it stops in time; one
   * that has been probed since has followed the log up to there.
   */
  releasesWithoutProof({ probed }: MemberRecord): boolean {
    const { state, facts } = this.#context.replica;
    return this.isUnsafe() && facts.unsafeTerms !== null && state.unsafeKnown && probed;
  }

  /**
   * Without proof the losing side's lease must have run out and its services must have had time to stop. Leases of an
   * earlier leader count too; this one's own are not extended once a member is out of reach.
   */
  #unsafeDueMs(name: string): number {
    const { timing, replica } = this.#context;
    const delayMs = replica.facts.value('no-quorum-delay') ?? 0;
    const allowanceMs = delayMs + replica.facts.value('unsafe-stop-allowance');
    // Nobody votes for another before the detection time after the contact on which the old leases rest has passed.
    // With the lease instead of the detection time there is room for clocks that run 10 % apart.
    const earlierMs = replica.consensus.electedEarly ? this.#sinceMs : this.#sinceMs - timing.leaseMs;
    return Math.max(earlierMs, this.#leases.newestGrantMs(name)) + timing.leaseMs + allowanceMs;
  }

  /**
   * True if this member's lease may be extended. Where time will count as proof of its end (rules 11 and 17), a member
   * that is out of reach or counts as lost must not be helped to live on, even if it is heard again meanwhile. One that
   * is given time to be heard well again needs its lease for that.
   */
  mayExtendLease(name: string): boolean {
    const record = this.#context.replica.state.members.get(name);
    if (!record || (record.watchdogMs === null && !this.isUnsafe())) return true;
    const silence = this.#silences.get(name);
    if (record.status !== 'admitted' || silence?.isDeclared) return false;
    const isBack = this.#inherited.has(name) && this.#isBack(name, silence);
    return this.#context.membership.stateOf(name) !== 'lost' || silence?.isForgiven === true || isBack;
  }
}

/** True if everybody who is here has begun a life that the log does not know yet: nobody was here before. */
function haveAllBooted({ replica, membership, options, incarnation: own }: NodeContext): boolean {
  return [...replica.state.members.values()].every(({ name, incarnation }) => {
    if (name === options.name) return own !== incarnation;
    return membership.stateOf(name) !== 'alive' || membership.peer(name)?.incarnation !== incarnation;
  });
}
