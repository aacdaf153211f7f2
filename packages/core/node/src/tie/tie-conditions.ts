import { isGone, stalledAtMs, stallOf } from '@holdfast/cluster-state';
import type { SoleVoterNeeds } from '@holdfast/consensus';
import { breaksTie } from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../node-context.ts';
import { isVoterListCurrent, type JointAuthority } from '../permissions/may-continue-alone.ts';
import { CLAIM_MS } from '../timing.ts';
import { toleranceEndingMs } from './silent-peers.ts';
import type { TieDevices } from './tie-devices.ts';
import type { TieRequests } from './tie-requests.ts';

/** Says whether there is a tie, and whether this node may decide it. No answer depends on the state of the tie. */
export class TieConditions {
  readonly #context: NodeContext;
  readonly #devices: TieDevices;
  readonly #requests: Pick<TieRequests, 'first'>;
  readonly #startedAtMs: number;

  constructor(context: NodeContext, devices: TieDevices, requests: Pick<TieRequests, 'first'>) {
    this.#context = context;
    this.#devices = devices;
    this.#requests = requests;
    this.#startedAtMs = context.nowMs;
  }

  /** Returns true if this node has exactly half the votes and the peer is silent on all links and can be fenced. */
  isTied(joint: JointAuthority): boolean {
    const { leader } = this.#context.replica.consensus;
    const isAway =
      isGone(this.#context, joint.peer) || (this.#requests.first !== undefined && this.isStalled(joint.peer));
    return leader === undefined && this.#isAttentive() && isAway && this.#mayFence(joint);
  }

  /** Returns true if the peer is about to be lost, and this node would then have to wait for its turn to fence it. */
  expectsToFence(joint: JointAuthority): boolean {
    const { membership, nowMs, timing, fenceRuns, replica } = this.#context;
    const { peer } = joint;
    return (
      membership.stateOf(peer) !== 'alive' &&
      nowMs >= toleranceEndingMs(this.#context, peer) &&
      !membership.peer(peer)?.isReportedDown &&
      nowMs - (membership.peer(peer)?.lastHeardMs ?? nowMs) >= timing.detectionMs / 2 &&
      !fenceRuns.runningAgainst(peer) &&
      !this.#isConfirmed(joint) &&
      replica.consensus.soleVoterNeeds?.mustFence === true &&
      this.#mayFence(joint) &&
      !this.#requests.first
    );
  }

  /** Returns true if this node would continue alone if its peer were fenced (rule 9). Only then does it order that. */
  wouldContinue(joint: JointAuthority | undefined): boolean {
    return joint !== undefined && isVoterListCurrent(joint, this.#context.replica.consensus);
  }

  /** Returns true if the peer is lost or was never seen by this incarnation: a node that boots alone may claim too. */
  mayClaim(needs: SoleVoterNeeds, joint: JointAuthority | undefined): boolean {
    const { replica, timing, timers, autonomy } = this.#context;
    const { other } = needs;
    const isDue = timers.hasPassed('tie', this.#claimAtMs(other));
    if (replica.consensus.leader !== undefined || !autonomy.mayBreakTie) return false;
    if (!this.#isAttentive() || !hasMarkers(needs, joint)) return false;
    if (isGone(this.#context, other) || isDue) return true;
    const sinceMs = this.unseenSinceMs(other);
    return sinceMs !== undefined && timers.hasPassed('tie', sinceMs + timing.startGraceMs);
  }

  mayTakeOver(needs: SoleVoterNeeds, joint: JointAuthority | undefined): boolean {
    return this.isStalled(needs.other) && hasMarkers(needs, joint);
  }

  /** Returns true if this node created every witness object that decides the tie, or if there is none. */
  ownsObjects(): boolean {
    const { objects = [] } = this.#context.replica.consensus.soleVoterNeeds ?? {};
    return objects.every((object) => this.#context.witnessObjects.isOwn(object));
  }

  /** Returns true if the peer prevents all commits, and this node's own disk is not the cause. */
  isStalled(peer: string): boolean {
    const context = this.#context;
    const { replica, membership, nowMs, timing } = context;
    const { consensus } = replica;
    if (nowMs - (consensus.writeStalledSinceMs(consensus.self) ?? nowMs) >= timing.detectionMs) return false;
    const uncommittedSinceMs = membership.progressOf(peer)?.uncommittedSinceMs;
    return stallOf(context, peer) !== undefined || nowMs >= stalledAtMs(context, uncommittedSinceMs);
  }

  /** Returns the start of this incarnation, if it has never heard from the peer. */
  unseenSinceMs(other: string): number | undefined {
    return this.#context.membership.peer(other)?.lastHeardMs === undefined ? this.#startedAtMs : undefined;
  }

  newestIncarnation({ peer, peerIncarnation }: JointAuthority): number {
    return Math.max(peerIncarnation, this.#context.membership.peer(peer)?.incarnation ?? 0);
  }

  /**
   * Returns when the claim against a silent peer begins. It must be won before the tolerance ends, because this node
   * then stops its own resources. That does the peer no harm: it loses only its vote, and gets it back when it returns.
   */
  #claimAtMs(other: string): number {
    const { membership, timing } = this.#context;
    const isTolerated = timing.toleratedMs > 0 && membership.stateOf(other) === 'silent';
    return isTolerated ? membership.toleratedUntilMs(other) - CLAIM_MS : NEVER;
  }

  /**
   * Returns false after a pause or while heartbeats are being lost, when this node cannot judge its peer. Having lost
   * the non-voters too is no such reason, as they may have failed together with the peer.
   */
  #isAttentive(): boolean {
    return ['good', 'isolated'].includes(this.#context.membership.ownHealth);
  }

  #mayFence(joint: JointAuthority): boolean {
    const { fenceSetup, autonomy } = this.#context;
    // A fencing that has already succeeded counts in maintenance too. An operator has asked a leader for it.
    const isRequested = this.#requests.first || this.#isConfirmed(joint);
    const isAllowed = isRequested ? autonomy.mayBreakTie : autonomy.mayFenceInTie;
    if (!isAllowed || !fenceSetup.enabled || !this.wouldContinue(joint)) return false;
    return this.#devices.powerDevicesOf(joint.peer).length > 0;
  }

  #isConfirmed(joint: JointAuthority): boolean {
    const known = this.#context.fenceRuns.confirmationOf(joint.peer, this.newestIncarnation(joint));
    return breaksTie(known?.method ?? 'fabric');
  }
}

/** Without markers, a node that has restarted cannot tell an unclaimed object from one that was won and deleted. */
function hasMarkers({ objects }: SoleVoterNeeds, joint: JointAuthority | undefined): boolean {
  return joint !== undefined || objects.every(({ voters }) => voters !== undefined);
}
