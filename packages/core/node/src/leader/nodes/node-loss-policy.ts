import type { NodeRecord } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import type { LeaseGranter } from '../../authority/lease-granter.ts';
import { majoritySinceMs } from '../../authority/majority-contact.ts';
import type { Uses } from '../../node-context.ts';
import { stoppedWithoutFencingMs } from '../../permissions/may-release.ts';
import type { Flapping } from './flapping.ts';
import { type AbsentPeer, type Grace, graceOf } from './grace-periods.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'waits'
  | 'replica'
  | 'membership'
  | 'mesh'
  | 'incarnation'
  | 'fenceSetup'
  | 'tie'
  | 'nowMs'
>;

/** A period in which a node is unreachable, with the facts as of its start. */
interface Silence {
  readonly sinceMs: number;
  /** Whether the node had been admitted only shortly before. */
  readonly isEarly: boolean;
  /** Whether the node gets `bootGraceMs`, because it is probably just busy or because waiting costs nothing. */
  readonly hasGrace: boolean;
  /** End of the grace period after a network-wide outage; -Infinity if only this node's links failed. */
  readonly returnsUntilMs: number;
  /** Whether a `lost` entry for the node has been proposed. */
  isDeclared: boolean;
}

/** Decides when an unreachable node may be declared lost, and whether its lease may be extended (rules 11, 17). */
export class NodeLossPolicy {
  readonly #context: Context;
  readonly #leases: LeaseGranter;
  readonly #silences = new Map<string, Silence>();
  /** Per node, whether its links have been unhealthy ever since this leader became able to decide. */
  readonly #inherited = new Map<string, boolean>();
  readonly #backSinceMs = new Map<string, number>();
  readonly #sinceMs: number;
  /** Since when this node has been listening for all of its peers. */
  readonly #listensSinceMs: number;
  /** Whether the whole cluster has just booted. A node not seen yet is then probably still booting, not lost. */
  readonly #haveAllBooted: boolean;
  readonly #flapping: Flapping;

  constructor(context: Context, leases: LeaseGranter, flapping: Flapping) {
    this.#context = context;
    this.#leases = leases;
    this.#sinceMs = context.nowMs;
    this.#listensSinceMs = context.tie().listensSinceMs ?? context.nowMs;
    this.#haveAllBooted = haveAllBooted(context);
    this.#flapping = flapping;
  }

  /** Returns true if an admitted node may be declared lost now. */
  isLost(record: NodeRecord): boolean {
    const { name } = record;
    const { membership, nowMs, timing, timers, waits } = this.#context;
    const state = membership.stateOf(name);
    if (!this.#inherited.has(name)) this.#inherited.set(name, true);
    if (state === 'alive' || state === 'suspected') {
      this.#inherited.set(name, false);
      this.#backSinceMs.delete(name);
      this.#silences.delete(name);
      return false;
    }
    const silence = this.#silences.get(name) ?? this.#silenceOf(record);
    const grace = graceOf(this.#observe(record, silence));
    this.#remember(name, silence, grace);
    if (!grace) return true;
    // No event announces that a node has stopped responding. The last heartbeat of a dead leader may be slightly less
    // than a detection timeout old when its successor takes over, and that must not cost a whole heartbeat interval.
    const heardForMs = this.#receivingUntilMs(name) - nowMs;
    if (state !== 'silent')
      timers.after('node loss', Math.min(timing.heartbeatMs, heardForMs > 0 ? heardForMs : NEVER));
    return !waits.lasts(grace, name, grace.untilMs);
  }

  #observe(record: NodeRecord, silence: Silence): AbsentPeer {
    const { name } = record;
    const { membership, replica, mesh, nowMs, timing } = this.#context;
    const state = membership.stateOf(name);
    const isUnseen = this.#isUnseen(name);
    const isInherited = this.#inherited.get(name) === true;
    // A node that has never been seen gets the grace period of a cluster start instead of the others.
    return {
      nowMs,
      timing,
      state,
      toleratedUntilMs: membership.toleratedUntilMs(name),
      leaderHasMajority: nowMs - (replica.consensus.quorumContactMs() ?? -NEVER) < timing.leaseMs,
      unseenSinceMs: isUnseen ? this.#listensSinceMs : undefined,
      dialledSinceMs: isInherited && !isUnseen ? mesh.addedAtMs(name) : undefined,
      isBack: !isUnseen && (isInherited || silence.returnsUntilMs > nowMs) && this.#isBack(name, silence),
      backSinceMs: this.#backSinceMs.get(name),
      isHeard: !isUnseen && this.#isReceivingFrom(name),
      isFollowing: replica.consensus.isActiveFollower(name),
      hasNothingToRecover: this.#hasNothingToRecover(record),
      sinceMs: silence.sinceMs,
      isBooting: !isUnseen && silence.hasGrace,
      linksReturnUntilMs: isUnseen ? -NEVER : silence.returnsUntilMs,
      stoppedByMs: this.isUnsafe() ? this.#unsafeDueMs(name) : -NEVER,
    };
  }

  #isUnseen(name: string): boolean {
    const { state = 'waiting', incarnation } = this.#context.membership.peer(name) ?? {};
    return state === 'waiting' || (this.#haveAllBooted && incarnation === undefined);
  }

  /** Keeps what the next verdict on a node needs to know of this one. */
  #remember(name: string, silence: Silence, grace: Grace | undefined): void {
    const { replica, nowMs } = this.#context;
    if (grace?.name === 'isolated-leader') {
      this.#inherited.set(name, true);
      this.#backSinceMs.delete(name);
    }
    if (grace?.name === 'returning' && !this.#backSinceMs.has(name)) this.#backSinceMs.set(name, nowMs);
    if (grace?.precedesAbsence) return;
    if (silence.returnsUntilMs > nowMs) this.#inherited.set(name, true);
    // Once the node has responded, any further silence counts as a new one.
    if (grace?.name === 'returning' && !silence.isDeclared && replica.consensus.isActiveFollower(name))
      this.#silences.delete(name);
    // Once it receives again, it gets the usual grace period for its links to become healthy.
    else if (grace?.name === 'nothing-to-recover')
      this.#silences.set(name, { ...silence, sinceMs: nowMs, hasGrace: true });
    else this.#silences.set(name, silence);
  }

  declared(name: string): void {
    const silence = this.#silences.get(name);
    // A `lost` entry that was not committed is proposed again, but it is the same loss.
    if (silence?.isDeclared) return;
    if (silence) silence.isDeclared = true;
    this.#flapping.declared(name, silence?.isEarly === true);
  }

  /**
   * Starts tracking a silence. A busy node that has just booted could be reset over and over, so it gets a grace period
   * while its loss leaves nothing to recover: it may not start resources yet (rule 6) and owns none from earlier
   * incarnations. A node with resources gets one only in a reboot loop.
   */
  #silenceOf(record: NodeRecord): Silence {
    const { name } = record;
    const { nowMs } = this.#context;
    const isEarly = this.#flapping.isSettling(record);
    const hasGrace = this.#hasNothingToRecover(record) || this.#flapping.isLooping(record);
    const returnsUntilMs = this.#returnsUntilMs(name);
    return { sinceMs: nowMs, isEarly, hasGrace, returnsUntilMs, isDeclared: false };
  }

  /**
   * Returns the end of the grace period after a network-wide outage. Links that fail together do not return together,
   * so a leader that has just regained a majority cannot know which of the silent nodes are dead. A leader that never
   * lost its majority does know, and does not wait.
   */
  #returnsUntilMs(name: string): number {
    const { membership, nowMs, timing } = this.#context;
    const sinceMs = Math.min(majoritySinceMs(this.#context), nowMs);
    const isCut = membership.stateOf(name) !== 'left' && membership.contactMs(name) < sinceMs;
    return isCut ? sinceMs + timing.linksReturnMs : Number.NEGATIVE_INFINITY;
  }

  /** Returns true if the node may not start resources yet and owns none from earlier incarnations. */
  #hasNothingToRecover({ name, probed }: NodeRecord): boolean {
    return !probed && !this.#context.replica.state.mayBeInUse(name);
  }

  #isReceivingFrom(name: string): boolean {
    return this.#context.nowMs < this.#receivingUntilMs(name);
  }

  #receivingUntilMs(name: string): number {
    const { membership, timing } = this.#context;
    return (membership.peer(name)?.lastHeardMs ?? Number.NEGATIVE_INFINITY) + timing.detectionMs;
  }

  /**
   * Returns true if a node that was unreachable before this leader's election, and may have caused that election, is
   * back. If it responds to replication it is not lost, even though its links are not confirmed healthy yet. If only
   * its heartbeats arrive, it gets one detection timeout to respond.
   */
  #isBack(name: string, { returnsUntilMs = this.#sinceMs }: Partial<Silence> = {}): boolean {
    const { replica, nowMs, timing } = this.#context;
    if (replica.consensus.isActiveFollower(name)) return true;
    return (
      nowMs < Math.max(this.#sinceMs, returnsUntilMs) + timing.detectionMs && this.#isReceivingFrom(name)
    );
  }

  /** Returns true if `unsafe-recovery` (rule 17) applies. It never does while fencing is enabled. */
  isUnsafe(): boolean {
    return !this.#context.fenceSetup.enabled && this.#context.replica.facts.value('unsafe-recovery');
  }

  /**
   * Returns true if declaring the node lost also releases its instances. A node stops them in time only if it knows the
   * `unsafe-recovery` settings. A node that has been probed since the settings changed has applied the log entry with
   * that change.
   */
  releasesWithoutConfirmation({ probed }: NodeRecord): boolean {
    const { state, facts } = this.#context.replica;
    return this.isUnsafe() && facts.unsafeRecoverySettings !== null && state.unsafeKnown && probed;
  }

  /** This leader stops extending the lease once the node is unreachable. */
  #unsafeDueMs(name: string): number {
    const { timing, replica } = this.#context;
    const term = { sinceMs: this.#sinceMs, isEarly: replica.consensus.electedEarly };
    return stoppedWithoutFencingMs(replica, name, timing, {
      ...term,
      newestGrantMs: this.#leases.newestGrantMs(name),
    });
  }

  /**
   * Returns true if the node's lease may be extended. Where a timeout will count as fencing (rules 11 and 17), a node
   * that is unreachable or lost must not get an extension, even if it becomes reachable again meanwhile. A node in a
   * grace period does need its lease.
   */
  mayExtendLease(name: string): boolean {
    const record = this.#context.replica.state.members.get(name);
    if (!record || (record.watchdogMs === null && !this.isUnsafe())) return true;
    const silence = this.#silences.get(name);
    if (record.status !== 'admitted' || silence?.isDeclared) return false;
    const isBack = this.#inherited.get(name) === true && this.#isBack(name, silence);
    return this.#context.membership.stateOf(name) !== 'lost' || silence?.hasGrace === true || isBack;
  }
}

/** Returns true if every reachable node has an incarnation that the log does not record yet, so all have restarted. */
function haveAllBooted({ replica, membership, options, incarnation: own }: Context): boolean {
  return [...replica.state.members.values()].every(({ name, incarnation }) => {
    if (name === options.name) return own !== incarnation;
    return membership.stateOf(name) !== 'alive' || membership.peer(name)?.incarnation !== incarnation;
  });
}
