import { refusal, stalledAtMs, stallOf } from '@holdfast/cluster-state';
import { findVoter, type SoleVoterFacts, type SoleVoterNeeds } from '@holdfast/consensus';
import { breaksTie, type FenceOutcome, type FenceService } from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { ApiResponse } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { PeerFinding } from '../io.ts';
import type { LocalMember } from '../member/local-member.ts';
import type { RunIds } from '../member/run-ids.ts';
import type { NodeContext } from '../node-context.ts';
import {
  isVoterListCurrent,
  type JointAuthority,
  nextJointAuthority,
  whyNotAlone,
} from '../permissions/may-continue-alone.ts';
import { CLAIM_MS } from '../timing.ts';
import { PeerWatcher } from './peer-watcher.ts';
import { SettledCommits } from './settled-commits.ts';
import { SilentPeers, toleranceEndingMs } from './silent-peers.ts';
import { TieClaim } from './tie-claim.ts';
import { TieEvidence } from './tie-evidence.ts';
import { TieFencing, type TieOrder } from './tie-fencing.ts';
import { type TiePeer, tieDelay } from './tie-precedence.ts';
import { type FenceRequest, TieRequests } from './tie-requests.ts';

type Confirmation = Omit<NonNullable<SoleVoterFacts['proof']>, 'confirmedAt'>;

/**
 * The tiebreaker for two voters: the node that confirms its peer powered off or reset continues alone (rule 9). This is
 * the only place where a node fences without a majority, and only a confirmation from a power fence device or an
 * operator counts. With a witness object, the node that creates it continues and then fences like any leader (rule 19).
 */
export class TieBreak {
  readonly silentPeers: SilentPeers;
  readonly #context: NodeContext;
  readonly #fencing: TieFencing;
  readonly #evidence: TieEvidence;
  readonly #member: LocalMember;
  readonly #claim: TieClaim;
  readonly #requests: TieRequests;
  readonly #watcher: PeerWatcher;
  readonly #startedAtMs: number;
  readonly #settled = new SettledCommits();
  #jointAuthority: JointAuthority | undefined;
  #confirmation: Extract<ReplicatedCommand, { kind: 'proof' }> | undefined;
  /** Whether fencing of the peer may be in progress. */
  #isFencing = false;
  #yields = false;
  /** The witness objects with which this node takes over from a stalled peer. */
  #takenOver: SoleVoterNeeds | undefined;

  constructor(
    context: NodeContext,
    parts: { member: LocalMember; runIds: RunIds; fenceService: FenceService },
  ) {
    const { member, runIds, fenceService: service } = parts;
    const newEvidence = () => new TieEvidence(context, runIds, service.runs);
    this.#context = context;
    this.#member = member;
    this.#evidence = newEvidence();
    this.#fencing = new TieFencing(context, {
      service,
      evidence: this.#evidence,
      operations: member.operations,
    });
    this.silentPeers = new SilentPeers(context, newEvidence, this.#fencing);
    this.#claim = new TieClaim(context);
    this.#requests = new TieRequests(context);
    this.#watcher = new PeerWatcher(context, (target) => this.#fencing.levelsOf(target));
    this.#startedAtMs = context.nowMs;
  }

  /** Whether this node has won the witness objects against a stalled peer, and waits for the leader's lease to end. */
  get isTakingOver(): boolean {
    return this.#takenOver !== undefined;
  }

  /** Whether this node has ordered the fencing of its peer, without a lease (rule 9). */
  get isOrdering(): boolean {
    return this.#fencing.isInFlight;
  }

  /** Whether this node would continue alone if its peer were fenced (rule 9). Only then does it order that. */
  get #mayFencePeer(): boolean {
    const joint = this.#jointAuthority;
    return joint !== undefined && isVoterListCurrent(joint, this.#context.replica.consensus);
  }

  /** Checks whether there is a tie and takes the next step to break it. */
  advance(): void {
    const { tie, wallMs, nowMs, autonomy } = this.#context;
    if (this.#yields !== autonomy.yieldsInTie) {
      // A shutdown that begins during the tie changes this node's turn, so its delay must be computed again.
      this.#yields = autonomy.yieldsInTie;
      this.#fencing.restartWait();
      this.#claim.abandon();
    }
    if (this.#jointAuthority) this.#settled.update(this.#context, this.#jointAuthority.peer);
    this.#gatherEvidence();
    const isClaiming = this.#takeOverFromStalledPeer();
    if (this.#member.startsRefused(nowMs) === null) {
      this.#windDownFencing();
      if (!this.#isFencing) this.#requests.tieEnded();
      if (!isClaiming) this.#claim.abandon();
      this.#jointAuthority = nextJointAuthority(this.#jointAuthority, this.#context.replica);
      this.#watcher.update(this.#jointAuthority);
      const none = {
        sinceMs: undefined,
        problem: undefined,
        fencesAtMs: undefined,
        listensSinceMs: undefined,
      };
      Object.assign(tie, { ...none, mayGoOn: false, holdsBack: false });
      return;
    }
    if (!isClaiming) this.#seekConfirmation();
    tie.sinceMs ??= wallMs;
    tie.mayGoOn = this.#mayFencePeer && this.#ownsObjects();
    tie.problem = this.#fencing.problem ?? this.#evidence.problem;
    const { waitsUntilMs } = this.#fencing;
    tie.holdsBack = waitsUntilMs === NEVER;
    tie.fencesAtMs = waitsUntilMs === undefined || tie.holdsBack ? undefined : wallMs + waitsUntilMs - nowMs;
  }

  #tiePeer(peer: string): TiePeer {
    return {
      peer,
      wasLeader: this.#jointAuthority?.wasLeader ?? false,
      settledIndex: this.#settled.index,
      mayHaveBeenSilent: this.#evidence.mayHaveBeenSilent,
    };
  }

  /** Begins as soon as the peer is suspected, so that the evidence is there by the time that the peer is lost. */
  #gatherEvidence(): void {
    const { membership, nowMs, timing, fenceRuns } = this.#context;
    const joint = this.#jointAuthority;
    const isSilent = (peer: string) =>
      membership.stateOf(peer) !== 'alive' &&
      nowMs >= toleranceEndingMs(this.#context, peer) &&
      !membership.peer(peer)?.isReportedDown &&
      nowMs - (membership.peer(peer)?.lastHeardMs ?? nowMs) >= timing.detectionMs / 2;
    const isWanted =
      joint !== undefined &&
      isSilent(joint.peer) &&
      !this.#fencing.isBusy &&
      !fenceRuns.runningAgainst(joint.peer) &&
      !this.#isConfirmed(joint) &&
      this.#context.replica.consensus.soleVoterNeeds?.mustFence === true &&
      this.#mayFence(joint) &&
      !this.#requests.first &&
      (this.#watcher.isWatching || this.#fenceOrderFor(joint).delayMs > 0);
    const evidence = this.#evidence;
    if (!isWanted) evidence.reset();
    else
      evidence.advance(joint.peer, () => this.#fencing.queriedLevels(joint.peer), this.#watcher.isWatching);
  }

  peerProbed(token: number, finding: PeerFinding): void {
    this.#evidence.probed(token, finding);
  }

  /**
   * Claims the witness objects beside a peer that answers heartbeats, but without which nothing can be committed. The
   * peer then loses only its vote. Returns true while that is in progress.
   */
  #takeOverFromStalledPeer(): boolean {
    const { replica, autonomy } = this.#context;
    const needs = replica.consensus.soleVoterNeeds;
    const isOwn = needs !== undefined && needs.objects.length > 0 && !needs.mustFence && autonomy.mayBreakTie;
    if (!isOwn || !this.#ownsObjects()) this.#takenOver = undefined;
    if (!isOwn) return false;
    if (!this.#takenOver) {
      if (!this.#isStalled(needs.other) || !this.#hasMarkers(needs)) return false;
      const attributes = this.#member.operations.attributes.toRecord();
      if (!this.#claim.advance(needs, this.#tiePeer(needs.other), attributes)) return true;
      this.#takenOver = needs;
    }
    this.#context.timers.after('tie', this.#context.timing.heartbeatMs);
    this.#winByWitnessObject(needs);
    return true;
  }

  /** Returns true if the peer prevents all commits, and this node's own disk is not the cause. */
  #isStalled(peer: string): boolean {
    const context = this.#context;
    const { replica, membership, nowMs, timing } = context;
    const { consensus } = replica;
    if (nowMs - (consensus.writeStalledSinceMs(consensus.self) ?? nowMs) >= timing.detectionMs) return false;
    const uncommittedSinceMs = membership.progressOf(peer)?.uncommittedSinceMs;
    return stallOf(context, peer) !== undefined || nowMs >= stalledAtMs(context, uncommittedSinceMs);
  }

  /** Without markers, a node that has restarted cannot tell an unclaimed object from one that was won and deleted. */
  #hasMarkers({ objects }: SoleVoterNeeds): boolean {
    return this.#jointAuthority !== undefined || objects.every(({ voters }) => voters !== undefined);
  }

  /** Advances the claim of the witness objects (rule 19). Returns true if fencing must not be attempted now. */
  #advanceClaim(): boolean {
    const needs = this.#context.replica.consensus.soleVoterNeeds;
    if (needs === undefined || needs.objects.length === 0) return false;
    if (!this.#mayClaim(needs)) {
      this.#claim.abandon();
      return true;
    }
    const attributes = this.#member.operations.attributes.toRecord();
    if (!this.#claim.advance(needs, this.#tiePeer(needs.other), attributes)) return true;
    if (needs.mustFence) return false;
    this.#winByWitnessObject(needs);
    return true;
  }

  /** Returns true if the peer is lost or was never seen by this incarnation: a node that boots alone may claim too. */
  #mayClaim(needs: SoleVoterNeeds): boolean {
    const { replica, timing, timers, autonomy } = this.#context;
    const { other } = needs;
    const isDue = timers.hasPassed('tie', this.#claimAtMs(other));
    if (replica.consensus.leader !== undefined || !autonomy.mayBreakTie) return false;
    if (!this.#isAttentive() || !this.#hasMarkers(needs)) return false;
    if (this.#isGone(other) || isDue) return true;
    return !this.#wasSeen(other) && timers.hasPassed('tie', this.#startedAtMs + timing.startGraceMs);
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

  /** Returns true if the peer is lost, or has exited without logging that it left, so its services may still run. */
  #isGone(other: string): boolean {
    const { replica, membership, nowMs, timing } = this.#context;
    const state = membership.stateOf(other);
    // Flap damping keeps a peer lost for some time after contact has returned.
    if (state === 'lost') return nowMs - membership.contactMs(other) >= timing.detectionMs;
    const isOverdue = state === 'left' && nowMs >= membership.toleratedUntilMs(other);
    return isOverdue && replica.state.members.get(other)?.status !== 'left';
  }

  #wasSeen(other: string): boolean {
    return this.#context.membership.peer(other)?.lastHeardMs !== undefined;
  }

  #winByWitnessObject({ other, objects }: SoleVoterNeeds): void {
    const { replica, incarnation, nowMs, outbox, tie, wonObjects } = this.#context;
    const claims = objects.map(({ name }) => name);
    const answer = replica.consensus.commitSoleVoter({ incarnation, claims }, nowMs);
    if (!answer.ok) return;
    wonObjects.record({ objects, loser: other, index: answer.index });
    tie.listensSinceMs = this.#wasSeen(other) ? undefined : this.#startedAtMs;
    this.#claim.abandon();
    this.#jointAuthority = undefined;
    const problem = this.#takenOver ? 'makes no progress' : 'is unreachable';
    this.#takenOver = undefined;
    const text = `${other} ${problem} and this node won the S3 tiebreaker: continuing as the only voter`;
    outbox.log('warn', 'sole-voter', text, { target: other });
  }

  #seekConfirmation(): void {
    if (this.#advanceClaim()) return;
    const joint = this.#jointAuthority;
    if (!joint) return;
    if (!this.#isTied(joint)) {
      this.#windDownFencing();
      return;
    }
    if (!this.#fencing.isInFlight && this.#isConfirmedAlready(joint)) return;
    this.#isFencing = true;
    const outcome = this.#fencing.advance(joint.peer, () => this.#fenceOrderFor(joint));
    if (outcome) this.#handleOutcome(joint, outcome);
  }

  /**
   * Returns true if a fence agent that ran on this node, for any leader, has fenced the peer or is still running.
   * Otherwise the peer would be fenced again merely because the result could not be committed.
   */
  #isConfirmedAlready(joint: JointAuthority): boolean {
    const { fenceRuns } = this.#context;
    const { peer: target } = joint;
    const targetIncarnation = this.#newestIncarnation(joint);
    const known = fenceRuns.confirmationOf(target, targetIncarnation);
    if (!known?.method || !breaksTie(known.method)) return fenceRuns.runningAgainst(target) !== undefined;
    const { method, device } = known;
    this.#confirmed(joint, { target, targetIncarnation, method, device }, known);
    return true;
  }

  #fenceOrderFor(joint: JointAuthority): TieOrder {
    const { fenceSetup, options } = this.#context;
    const { peer: target } = joint;
    const order = { id: `tie-${target}`, target, targetIncarnation: this.#newestIncarnation(joint) };
    const request = this.#requests.first;
    if (request) {
      const { action, origin: requestedBy } = request;
      return {
        ...order,
        action,
        delayMs: 0,
        delayReason: '',
        requestedBy,
        reason: 'requested by an operator',
      };
    }
    const attributes = this.#member.operations.attributes.toRecord();
    const ownLevels = this.#fencing.levelsOf(options.name);
    const { delayMs, reason } = tieDelay(this.#context, this.#tiePeer(target), ownLevels, attributes);
    return {
      ...order,
      action: fenceSetup.action,
      delayMs,
      delayReason: reason,
      requestedBy: options.name,
      reason: 'the other voter of a two-node cluster is lost',
    };
  }

  #newestIncarnation({ peer, peerIncarnation }: JointAuthority): number {
    return Math.max(peerIncarnation, this.#context.membership.peer(peer)?.incarnation ?? 0);
  }

  /** Returns true if `node` is the other of two voters. */
  isOtherVoter(node: string): boolean {
    const { replica, options } = this.#context;
    const { members, committedMembers } = replica.consensus;
    // A node still counts as a voter while the entry that takes its vote is not committed.
    const isVoter = [members, committedMembers].some((list) => findVoter(list.members, node));
    return node !== options.name && isVoter && members.members.voters.length <= 2;
  }

  /**
   * Fences the peer at an operator's request, without waiting for this node's turn and even in maintenance. Returns
   * false if there is no tie that fencing decides.
   */
  fenceOnRequest(requestId: number, request: FenceRequest): boolean {
    const { replica, options, outbox, fenceSetup, autonomy, membership, nowMs } = this.#context;
    const { node } = request;
    const { leader, soleVoterNeeds: needs } = replica.consensus;
    if (request.action === 'on') return false;
    const isWell = membership.stateOf(node) === 'alive' && !this.#isStalled(node);
    if (needs?.other !== node || needs.objects.length > 0 || isWell) return false;
    const joint = this.#jointAuthority;
    // The status reports the loss of quorum when the lease ends, which is before the leader is given up.
    if (leader !== undefined && (!joint || this.#member.startsRefused(nowMs) === null)) return false;
    const refuse = (response: ApiResponse) => outbox.emit({ kind: 'answer', requestId, response });
    const problem = whyNotAlone(autonomy.mayBreakTie ? joint : undefined, node, replica.consensus);
    if (problem !== undefined) refuse(refusal('GO_ON_REFUSED', { node, self: options.name, problem }));
    else if (!fenceSetup.enabled || !this.#fencing.hasPowerDevice(node))
      refuse(refusal('FENCING_FAILED', { node, problem: 'no enabled fence device can switch it off' }));
    else {
      this.#requests.add(requestId, request);
      this.#fencing.restartWait({ forgetsFailures: true });
    }
    return true;
  }

  /**
   * Applies rule 9 with an operator's confirmation that the peer is off. Returns the reason if that is not allowed.
   * Otherwise this node becomes the sole voter, and records the confirmation once it is the leader.
   */
  confirmByOperator(node: string, operator: string): string | undefined {
    const joint = this.#jointAuthority;
    const { outbox, replica } = this.#context;
    const obstacle = whyNotAlone(joint, node, replica.consensus);
    if (!joint || obstacle !== undefined) return obstacle;
    if (replica.consensus.isDiskHung) return 'the disk of this node accepts no writes';
    if (!this.#ownsObjects()) {
      return `${node} may have won the S3 tiebreaker and continued alone, and may have newer data`;
    }
    const problem = this.#becomeSoleVoter(joint, {
      target: node,
      targetIncarnation: this.#newestIncarnation(joint),
      method: 'operator',
      device: operator,
    });
    if (problem !== undefined) return problem;
    outbox.log(
      'warn',
      'sole-voter',
      `${operator} confirmed that ${node} is off: continuing as the only voter`,
      {
        target: node,
      },
    );
    return undefined;
  }

  /** Returns true if this node created every witness object that decides the tie, or if there is none. */
  #ownsObjects(): boolean {
    const { objects = [] } = this.#context.replica.consensus.soleVoterNeeds ?? {};
    return objects.every((object) => this.#context.witnessObjects.isOwn(object));
  }

  /** Returns and clears the fencing confirmation that the sole voter must commit first as leader. */
  takeConfirmation(): Extract<ReplicatedCommand, { kind: 'proof' }> | undefined {
    const confirmation = this.#confirmation;
    this.#confirmation = undefined;
    return confirmation;
  }

  /** Returns true if this node has exactly half the votes and the peer is silent on all links and can be fenced. */
  #isTied(joint: JointAuthority): boolean {
    const { leader } = this.#context.replica.consensus;
    const isGone =
      this.#isGone(joint.peer) || (this.#requests.first !== undefined && this.#isStalled(joint.peer));
    return leader === undefined && this.#isAttentive() && isGone && this.#mayFence(joint);
  }

  #mayFence(joint: JointAuthority): boolean {
    const { fenceSetup, autonomy } = this.#context;
    // A fencing that has already succeeded counts in maintenance too. An operator has asked a leader for it.
    const isRequested = this.#requests.first || this.#isConfirmed(joint);
    const isAllowed = isRequested ? autonomy.mayBreakTie : autonomy.mayFenceInTie;
    return isAllowed && fenceSetup.enabled && this.#mayFencePeer && this.#fencing.hasPowerDevice(joint.peer);
  }

  #isConfirmed(joint: JointAuthority): boolean {
    const known = this.#context.fenceRuns.confirmationOf(joint.peer, this.#newestIncarnation(joint));
    return breaksTie(known?.method ?? 'fabric');
  }

  #windDownFencing(): void {
    if (this.#isFencing) this.#isFencing = this.#fencing.windDown();
  }

  #handleOutcome(joint: JointAuthority, outcome: FenceOutcome): void {
    const { ok, method, device, order, reason } = outcome;
    const { target, targetIncarnation } = order;
    // The order dates from an earlier tie, so its result proves nothing about the peer's newer incarnation.
    if (targetIncarnation < this.#newestIncarnation(joint)) return;
    if (ok && breaksTie(method)) {
      this.#confirmed(joint, { target, targetIncarnation, method, device }, outcome);
      return;
    }
    this.#requests.failed(ok ? 'the node was only cut off from a fabric, which breaks no tie' : reason);
    this.#context.outbox.log('error', 'tie-unbroken', `fencing of ${target} is not confirmed: ${reason}`, {
      target,
      method,
    });
  }

  #confirmed(
    joint: JointAuthority,
    confirmation: Confirmation,
    { tookMs, powerOn }: Pick<FenceOutcome, 'tookMs' | 'powerOn'>,
  ): void {
    const { outbox, wallMs } = this.#context;
    const { target, device } = confirmation;
    const problem = this.#becomeSoleVoter(joint, confirmation);
    if (problem !== undefined) {
      outbox.log('error', 'tie-unbroken', `this node cannot continue as the only voter: ${problem}`, {
        target,
      });
      this.#requests.failed(problem);
      return;
    }
    this.#requests.confirmed();
    outbox.log('warn', 'sole-voter', `${target} was fenced: continuing as the only voter`, {
      target,
      device,
    });
    this.#confirmation = {
      kind: 'proof',
      ...confirmation,
      atMs: wallMs,
      ...(tookMs === undefined ? {} : { tookMs }),
      ...(powerOn && { powerOn }),
    };
  }

  /** Makes this node the sole voter. Returns the reason if the consensus layer refuses. */
  #becomeSoleVoter(
    { membersIndex, peerIncarnation }: JointAuthority,
    confirmation: Confirmation,
  ): string | undefined {
    const { replica, incarnation, wallMs, nowMs, witnessObjects, wonObjects } = this.#context;
    const authority = { incarnation, membersIndex, peerIncarnation };
    const objects = replica.consensus.soleVoterNeeds?.objects ?? [];
    const claims = objects.filter((object) => witnessObjects.isOwn(object)).map(({ name }) => name);
    const facts = { incarnation, authority, proof: { ...confirmation, confirmedAt: String(wallMs) }, claims };
    const answer = replica.consensus.commitSoleVoter(facts, nowMs);
    if (!answer.ok) return answer.reason;
    wonObjects.record({ objects, loser: confirmation.target, index: answer.index });
    this.#isFencing = false;
    this.#fencing.cancelAll();
    this.#jointAuthority = undefined;
    return undefined;
  }
}
