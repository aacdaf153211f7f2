import type { MemberRecord } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import type { LeaseGranter } from '../../authority/lease-granter.ts';
import { majoritySinceMs } from '../../authority/majority-contact.ts';
import type { NodeContext } from '../../node-context.ts';
import { detectionTimeouts, leaseOf } from '../../timing.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';
import type { ActiveTransitions } from '../transitions/active-transitions.ts';
import { RebootLoops } from './reboot-loops.ts';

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
  readonly #context: NodeContext;
  readonly #fencing: FenceCoordinator;
  readonly #leases: LeaseGranter;
  readonly #silences = new Map<string, Silence>();
  readonly #evaluated = new Set<string>();
  /** Nodes whose links have been unhealthy ever since this leader became able to decide. */
  readonly #inherited = new Set<string>();
  readonly #sinceMs: number;
  /** Since when this node has been listening for all of its peers. */
  readonly #listensSinceMs: number;
  /** Whether the whole cluster has just booted. A node not seen yet is then probably still booting, not lost. */
  readonly #haveAllBooted: boolean;
  readonly #loops: RebootLoops;

  constructor(
    context: NodeContext,
    fencing: FenceCoordinator,
    leases: LeaseGranter,
    current: ActiveTransitions,
  ) {
    this.#context = context;
    this.#fencing = fencing;
    this.#leases = leases;
    this.#sinceMs = context.nowMs;
    this.#listensSinceMs = context.tie.listensSinceMs ?? context.nowMs;
    this.#haveAllBooted = haveAllBooted(context);
    this.#loops = new RebootLoops(context, current);
  }

  /** Returns the time from which the node may be declared lost. */
  lossDueMs(record: MemberRecord, state: string | undefined): number {
    // The tolerance also covers a daemon that has announced its exit or is restarting, and a broken path.
    return Math.max(this.#dueMs(record, state), this.#context.membership.toleratedUntilMs(record.name));
  }

  #dueMs(record: MemberRecord, state: string | undefined): number {
    const { name } = record;
    const { nowMs, timing } = this.#context;
    if (!this.#evaluated.has(name)) {
      this.#evaluated.add(name);
      this.#inherited.add(name);
    }
    if (state === 'alive' || state === 'suspected') {
      this.#inherited.delete(name);
      this.#silences.delete(name);
      return NEVER;
    }
    if (state === 'silent') return NEVER;
    if (!this.#hasMajority()) {
      // The leader itself is cut off, so it waits: a `lost` entry appended now would be committed if it were
      // re-elected.
      this.#inherited.add(name);
      return nowMs + timing.heartbeatMs;
    }
    const isUnseen = this.#context.membership.peer(name)?.incarnation === undefined;
    if (state === 'waiting' || state === undefined || (this.#haveAllBooted && isUnseen))
      return this.#listensSinceMs + timing.startGraceMs;
    // A leader that has only just got its vote may still be connecting to the non-voters.
    const connectedMs = this.#context.mesh.addedAtMs(name) + timing.startGraceMs;
    if (this.#inherited.has(name) && nowMs < connectedMs) return connectedMs;
    const silence = this.#silences.get(name) ?? this.#silenceOf(record);
    this.#silences.set(name, silence);
    if (this.#inherited.has(name) && this.#isBack(name, silence)) {
      // Once the node has responded, any further silence counts as a new one.
      const { consensus } = this.#context.replica;
      if (!silence.isDeclared && consensus.isActiveFollower(name)) this.#silences.delete(name);
      return this.#recheckAtMs(name);
    }
    if (this.#hasNothingToRecover(record) && this.#isReceivingFrom(name)) {
      // The node's messages arrive, but it receives none. Wait, since fencing would reset it repeatedly and gain
      // nothing. Once it receives again, it gets the usual grace period for its links to become healthy.
      this.#silences.set(name, { ...silence, sinceMs: nowMs, hasGrace: true });
      return nowMs + timing.heartbeatMs;
    }
    const dueMs = Math.max(this.#graceEndMs(name, state, silence), silence.returnsUntilMs);
    return this.isUnsafe() ? Math.max(dueMs, this.#unsafeDueMs(name)) : dueMs;
  }

  /** Returns when the grace period of a silent node ends, or an earlier time at which it must be computed again. */
  #graceEndMs(name: string, state: string, { sinceMs, hasGrace }: Silence): number {
    const { replica, nowMs, timing } = this.#context;
    if (!hasGrace && state !== 'unreachable') return sinceMs;
    const endMs = sinceMs + (hasGrace ? timing.bootGraceMs : timing.unreachableGraceMs);
    if (!replica.consensus.isActiveFollower(name)) return endMs;
    // The extension ends when the node stops responding, and no event announces that.
    return Math.max(endMs, Math.min(sinceMs + timing.followingGraceMs, nowMs + timing.heartbeatMs));
  }

  /**
   * Returns when to check again whether a node is back. The last heartbeat of a dead leader may be slightly less than
   * a detection timeout old when its successor takes over, and that must not cost a whole heartbeat interval.
   */
  #recheckAtMs(name: string): number {
    const { nowMs, timing } = this.#context;
    const untilMs = this.#receivingUntilMs(name);
    return Math.min(nowMs + timing.heartbeatMs, untilMs > nowMs ? untilMs : NEVER);
  }

  /** Returns true if a majority has responded to this leader within the duration of its lease. */
  #hasMajority(): boolean {
    const { replica, nowMs, timing } = this.#context;
    return nowMs - (replica.consensus.quorumContactMs() ?? Number.NEGATIVE_INFINITY) < timing.leaseMs;
  }

  declared(name: string): void {
    const silence = this.#silences.get(name);
    // A `lost` entry that was not committed is proposed again, but it is the same loss.
    if (silence?.isDeclared) return;
    if (silence) silence.isDeclared = true;
    this.#loops.declared(name, silence?.isEarly === true);
  }

  /** Collects evidence about a node that is not admitted, for the decision about its next silence. */
  observeAbsent(name: string): void {
    this.#loops.observe(name);
  }

  /**
   * Starts tracking a silence. A busy node that has just booted could be reset over and over, so it gets a grace period
   * while its loss leaves nothing to recover: it may not start resources yet (rule 6) and owns none from earlier
   * incarnations. A node with resources gets one only in a reboot loop.
   */
  #silenceOf(record: MemberRecord): Silence {
    const { name } = record;
    const { nowMs } = this.#context;
    const isEarly = this.#loops.isSettling(record);
    const hasGrace = this.#hasNothingToRecover(record) || this.#loops.isLooping(record);
    const returnsUntilMs = this.#returnsUntilMs(name);
    if (returnsUntilMs > nowMs) this.#inherited.add(name);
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
  #hasNothingToRecover({ name, probed }: MemberRecord): boolean {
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
    return !this.#fencing.enabled && this.#context.replica.facts.value('unsafe-recovery');
  }

  /**
   * Returns true if declaring the node lost also releases its instances. A node stops them in time only if it knows the
   * `unsafe-recovery` settings. A node that has been probed since the settings changed has applied the log entry with
   * that change.
   */
  releasesWithoutConfirmation({ probed }: MemberRecord): boolean {
    const { state, facts } = this.#context.replica;
    return this.isUnsafe() && facts.unsafeRecoverySettings !== null && state.unsafeKnown && probed;
  }

  /**
   * Returns when a node may be declared lost without fencing: after its lease has expired and its services have had
   * time to stop. Leases granted by an earlier leader count too. This leader stops extending the lease once the node is
   * unreachable.
   */
  #unsafeDueMs(name: string): number {
    const { timing, replica } = this.#context;
    const delayMs = replica.facts.value('no-quorum-delay') ?? 0;
    const allowanceMs = delayMs + replica.facts.value('unsafe-stop-allowance');
    // No node votes for a new leader until 0.9 detection timeouts after the contact that the old leases are based on.
    // Subtracting only 0.7 leaves room for 10% drift of the voter's clock and of the lease holder's.
    const shortestMs = Math.min(...detectionTimeouts(replica.state, timing));
    // A voter that has just restarted uses the timeout of its settings until it has applied the cluster's.
    const isUnknown = replica.consensus.electedEarly || replica.state.timing.detection !== undefined;
    const earlierMs = this.#sinceMs - (isUnknown ? 0 : 0.7 * shortestMs);
    return (
      Math.max(earlierMs, this.#leases.newestGrantMs(name)) +
      leaseOf(replica.state, name, timing) +
      allowanceMs
    );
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
    const isBack = this.#inherited.has(name) && this.#isBack(name, silence);
    return this.#context.membership.stateOf(name) !== 'lost' || silence?.hasGrace === true || isBack;
  }
}

/** Returns true if every reachable node has an incarnation that the log does not record yet, so all have restarted. */
function haveAllBooted({ replica, membership, options, incarnation: own }: NodeContext): boolean {
  return [...replica.state.members.values()].every(({ name, incarnation }) => {
    if (name === options.name) return own !== incarnation;
    return membership.stateOf(name) !== 'alive' || membership.peer(name)?.incarnation !== incarnation;
  });
}
