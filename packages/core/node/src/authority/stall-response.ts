import {
  assessOwnership,
  backlogOf,
  isCutOff,
  stalledAtMs,
  stallOf,
  type TimedPart,
} from '@holdfast/cluster-state';
import { isMajority } from '@holdfast/consensus';
import type { OwnProgress } from '@holdfast/membership';
import { hasFailed, ownershipSubject } from '@holdfast/model';
import type { ResourceSlot, ResourceSlots } from '@holdfast/operations';
import { NEVER } from '@holdfast/ports';
import type { LeaderRole } from '../leader/leader-role.ts';
import type { Uses } from '../node-context.ts';
import { WAITS } from '../waits.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'waits'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'fenceSetup'
  | 'autonomy'
  | 'stalledReports'
  | 'nowMs'
>;

/** How long a resource waits for a stalled node before that node yields. It outlasts a multipath failover. */
const PATIENCE_MS = 30_000;
/** How long a node yields. One that has not been fenced by then cannot be, and takes part again. */
const YIELD_MS = 60_000;
/** An entry that changes nothing, that every release can read, and that is larger than a jumbo frame. */
const LINK_TEST = Array.from({ length: 320 }, () => ({ kind: 'grant', holdings: [] }) as const);

/**
 * Keeps the cluster recovering beside a node that answers heartbeats but makes no progress (`stallOf`).
 *
 * - A leader that is cut off from its majority resigns.
 * - A stalled node that prevents the recovery of a resource yields: it has its peers count it as lost, and they then
 *   fence it like any other lost node.
 *
 * Both are no more than a partition, which the safety rules allow at any time. Safety does not depend on this class.
 */
export class StallResponse implements TimedPart {
  readonly #context: Context;
  readonly #slots: ResourceSlots;
  readonly #leaderRole: LeaderRole;
  #blockedBy: string | undefined;
  #yieldsAtMs = NEVER;
  #yieldsUntilMs = Number.NEGATIVE_INFINITY;
  #hasTestedLinks = false;

  constructor(context: Context, slots: ResourceSlots, leaderRole: LeaderRole) {
    this.#context = context;
    this.#slots = slots;
    this.#leaderRole = leaderRole;
  }

  /** Whether this node must ignore Raft's messages, so that it neither leads nor supports a leader. */
  get yields(): boolean {
    return this.#context.nowMs < this.#yieldsUntilMs;
  }

  /** Returns what this node's heartbeats say about its progress. */
  ownProgress(): OwnProgress | undefined {
    const { replica, nowMs, timing } = this.#context;
    const { consensus } = replica;
    const unwrittenMs = nowMs - (consensus.writeStalledSinceMs(consensus.self) ?? nowMs);
    const uncommittedMs = nowMs - (consensus.commitStalledSinceMs ?? nowMs);
    const { yields } = this;
    const blockedBy = this.#blockedBy;
    if (Math.max(unwrittenMs, uncommittedMs) < timing.detectionMs && !yields && !blockedBy) return undefined;
    return {
      ...(unwrittenMs >= timing.detectionMs && { unwrittenMs }),
      ...(uncommittedMs >= timing.detectionMs && { uncommittedMs }),
      ...(blockedBy && { blockedBy }),
      ...(yields && { yields }),
    };
  }

  advance(): void {
    const { nowMs, timing, outbox, timers, waits, options } = this.#context;
    const isWaiting = this.#isAnythingWaiting();
    // No event announces that a wait has become a stall, or that one has ended.
    if (isWaiting) timers.after('stall check', timing.detectionMs);
    const hasCutOffVoter = isWaiting && this.#hasCutOffVoter();
    if (hasCutOffVoter && !this.#hasTestedLinks) this.#testLinks();
    this.#hasTestedLinks = hasCutOffVoter;
    if (hasCutOffVoter) this.#considerResigning();
    this.#blockedBy = isWaiting ? this.#findBlocker() : undefined;
    const reason = isWaiting && !this.yields ? this.#whyYield() : undefined;
    this.#yieldsAtMs = reason === undefined ? NEVER : Math.min(this.#yieldsAtMs, nowMs + PATIENCE_MS);
    if (reason === undefined || waits.lasts(WAITS.progress, options.name, this.#yieldsAtMs)) return;
    this.#yieldsUntilMs = nowMs + YIELD_MS;
    outbox.log('error', 'yielding', `this node asks to be fenced: ${reason}`, {});
  }

  #isAnythingWaiting(): boolean {
    const { replica, membership, stalledReports } = this.#context;
    const { consensus, state } = replica;
    if (
      stalledReports.ownSinceMs !== undefined ||
      consensus.writeStalledSinceMs(consensus.self) !== undefined
    )
      return true;
    if (replica.isLeader) return [...state.members.keys()].some((name) => backlogOf(this.#context, name));
    return consensus.members.members.voters.some(({ name }) => membership.progressOf(name));
  }

  #hasCutOffVoter(): boolean {
    const { isLeader, consensus } = this.#context.replica;
    return isLeader && consensus.members.members.voters.some(({ name }) => isCutOff(this.#context, name));
  }

  /** The link to an idle voter shows no fault until it has a full packet to carry. A pair has no such voter. */
  #testLinks(): void {
    const { replica } = this.#context;
    replica.propose(replica.consensus.members.members.voters.length > 2 ? LINK_TEST : []);
  }

  /** The fault is this leader's own if the other voters could do without it, while it cannot do without them. */
  #considerResigning(): void {
    const context = this.#context;
    const { replica, membership, nowMs, outbox } = context;
    const { self, members } = replica.consensus;
    const { voters } = members.members;
    const canStore = (name: string) =>
      name !== self && membership.stateOf(name) === 'alive' && stallOf(context, name)?.cause !== 'disk';
    const follows = (name: string) => name === self || (canStore(name) && !isCutOff(context, name));
    if (isMajority(voters, follows) || !isMajority(voters, canStore)) return;
    outbox.log(
      'error',
      'leader-resigning',
      'resigning as the leader: only heartbeats reach the other voters',
      {},
    );
    replica.consensus.resign(stalledAtMs(context, 0), nowMs);
  }

  /** Returns a stalled node without whose loss a resource cannot be recovered, as far as only this node can know. */
  #findBlocker(): string | undefined {
    const context = this.#context;
    const peer = this.#tiePeer();
    if (peer !== undefined && stallOf(context, peer)?.cause === 'disk')
      return this.#storesPromptly(context.options.name) && this.#findFailed() ? peer : undefined;
    const reports = this.#leaderRole.leadership?.reports;
    // A node does not learn of a start that was granted just before it was cut off.
    const lacksInstance = (name: string) => {
      const entry = reports?.get(name);
      return entry && this.#ownedBy(name).some((each) => assessOwnership(entry, each) !== 'held');
    };
    return (
      reports &&
      [...context.replica.state.members.keys()].find((name) => isCutOff(context, name) && lacksInstance(name))
    );
  }

  /** Returns why this node must be fenced for a resource to be recovered, if it must and can be. */
  #whyYield(): string | undefined {
    const context = this.#context;
    const { replica, membership, stalledReports, fenceSetup, autonomy, nowMs } = context;
    const { self, leader, commitStalledSinceMs } = replica.consensus;
    const peer = this.#tiePeer();
    const hasWatchdog = peer === undefined && Boolean(replica.state.members.get(self)?.watchdogMs);
    if (!autonomy.maySelfFence || !(fenceSetup.enabled || hasWatchdog)) return undefined;
    const judge = peer ?? leader;
    // A fault of all disks or all links resets nobody, because the others could recover nothing either.
    if (judge === undefined || judge === self || !this.#storesPromptly(judge)) return undefined;
    const said = membership.progressOf(judge);
    if (peer === undefined && said?.uncommittedSinceMs !== undefined) return undefined;
    if (said?.blockedBy === self)
      return `${judge} cannot recover a resource while this node makes no progress`;
    const failed = this.#findFailed();
    if (failed === undefined) return undefined;
    if (stallOf(context, self))
      return peer && `${failed} cannot be recovered while this node's disk is stalled`;
    const sinceMs = Math.min(stalledReports.ownSinceMs ?? NEVER, commitStalledSinceMs ?? NEVER);
    return nowMs < stalledAtMs(context, sinceMs)
      ? undefined
      : `${failed} cannot be recovered while only heartbeats get through to ${judge}`;
  }

  /** Returns the other of two voters, if only fencing breaks their tie. An S3 tiebreaker needs no yielding. */
  #tiePeer(): string | undefined {
    const needs = this.#context.replica.consensus.soleVoterNeeds;
    return needs?.mustFence ? needs.other : undefined;
  }

  #storesPromptly(name: string): boolean {
    const { membership, options } = this.#context;
    if (name === options.name) return this.ownProgress()?.unwrittenMs === undefined;
    return (
      membership.stateOf(name) === 'alive' && membership.progressOf(name)?.unwrittenSinceMs === undefined
    );
  }

  /** Returns an instance that the log assigns to this node, and that has failed or stopped. */
  #findFailed(): string | undefined {
    return this.#ownedBy(this.#context.options.name).find((id) => {
      const slot = this.#slots.get(id);
      return slot !== undefined && needsRecovery(slot);
    });
  }

  /** Returns the instances of a node that only a leader recovers. */
  #ownedBy(node: string): string[] {
    const { replica, autonomy } = this.#context;
    return [...replica.state.ownershipRecords.heldAt(node)].filter(
      (id) =>
        !ownershipSubject(id).promotedRole &&
        !replica.facts.prefersAvailability(id) &&
        autonomy.mayRetryStart(id, node),
    );
  }
}

function needsRecovery({ activeSince, history, recurring }: ResourceSlot): boolean {
  if (activeSince === 0) return history.hasFailure;
  return [...recurring.values()].some(
    ({ reported, job }) =>
      reported !== undefined &&
      hasFailed(reported.opStatus, reported.rcCode, job.targetRc) &&
      !['ignore', 'block'].includes(job.action.attributes.CRM_meta_on_fail ?? ''),
  );
}
