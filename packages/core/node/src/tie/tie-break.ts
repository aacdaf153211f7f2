import { refusal, type TieState } from '@holdfast/cluster-state';
import { findVoter, type SoleVoterFacts, type SoleVoterNeeds } from '@holdfast/consensus';
import {
  breaksTie,
  type FenceOrder,
  type FenceOutcome,
  type FenceService,
  type Requester,
} from '@holdfast/fencing';
import type { Runner } from '@holdfast/operations';
import { assert, NEVER } from '@holdfast/ports';
import type { ApiResponse } from '@holdfast/protocol';
import { RETRY_MS } from '../authority/witness-objects.ts';
import type { PeerFinding } from '../io.ts';
import type { LocalNode } from '../local/local-node.ts';
import type { NodeContext } from '../node-context.ts';
import { type JointAuthority, nextJointAuthority, whyNotAlone } from '../permissions/may-continue-alone.ts';
import { CLAIM_TURN_MS } from '../timing.ts';
import { WAITS } from '../waits.ts';
import { PeerWatcher } from './peer-watcher.ts';
import { SettledCommits } from './settled-commits.ts';
import { SilentPeers } from './silent-peers.ts';
import { TieConditions } from './tie-conditions.ts';
import { TieDevices } from './tie-devices.ts';
import { type DeviceResponses, TieEvidence } from './tie-evidence.ts';
import {
  hasOrder,
  isClaiming,
  isFencing,
  NO_TIE,
  nextTie,
  TIE_CHART,
  type Tie,
  type TieConfirmation,
  type TieEvent,
  usesDevices,
  viewOf,
} from './tie-machine.ts';
import { detectionSkewMs, type TiePeer, tieDelay, tieTurn } from './tie-precedence.ts';
import { type FenceRequest, TieRequests } from './tie-requests.ts';

type Confirmation = Omit<NonNullable<SoleVoterFacts['proof']>, 'confirmedAt'>;

/**
 * The tiebreaker for two voters: the node that confirms its peer powered off or reset continues alone (rule 9). This is
 * the only place where a node fences without a majority, and only a confirmation from a power fence device or an
 * operator counts. With a witness object, the node that creates it continues and then fences like any leader (rule 19).
 *
 * `tie-machine.ts` has the states. This class observes the events, and does the work of each state.
 */
export class TieBreak {
  readonly silentPeers: SilentPeers;
  readonly #context: NodeContext;
  readonly #member: LocalNode;
  readonly #service: FenceService;
  readonly #devices: TieDevices;
  readonly #conditions: TieConditions;
  readonly #evidence: TieEvidence;
  readonly #requests: TieRequests;
  readonly #watcher: PeerWatcher;
  readonly #settled = new SettledCommits();
  readonly #requester: Requester = {
    isTie: true,
    hostsOf: ({ device }) => (this.#devices.mayRun(device) ? [this.#context.options.name] : []),
    mayRetry: () => this.#tie.state === 'fencing',
    ended: (outcome) => this.#send({ kind: 'orderEnded', outcome, wallMs: this.#context.wallMs }),
  };
  #tie: Tie = NO_TIE;
  #view = viewOf(NO_TIE);
  #joint: JointAuthority | undefined;
  /** Whether this node was shutting down when it chose its turn. */
  #yields = false;

  constructor(
    context: NodeContext,
    parts: { member: LocalNode; runner: Runner; fenceService: FenceService },
  ) {
    const { member, runner, fenceService: service } = parts;
    const responses: DeviceResponses = new Map();
    const newEvidence = () => new TieEvidence(context, runner, service.runs, responses);
    this.#context = context;
    this.#member = member;
    this.#service = service;
    this.#evidence = newEvidence();
    this.#devices = new TieDevices(context, member.operations);
    this.#requests = new TieRequests(context);
    this.#conditions = new TieConditions(context, this.#devices, this.#requests);
    this.silentPeers = new SilentPeers(context, newEvidence, this.#devices);
    this.#watcher = new PeerWatcher(context, (target) => this.#devices.levelsOf(target));
  }

  /** The tie as it was after the last round. */
  get view(): TieState {
    return this.#view;
  }

  /** Whether this node has won the witness objects against a stalled peer, and waits for the leader's lease to end. */
  get isTakingOver(): boolean {
    return this.#tie.state === 'takingOver';
  }

  /** Whether this node has ordered the fencing of its peer, without a lease (rule 9). */
  get isOrdering(): boolean {
    return hasOrder(this.#tie);
  }

  /** Checks whether there is a tie and takes the next step to break it. */
  advance(): void {
    const { wallMs, nowMs } = this.#context;
    this.#followShutdown();
    if (this.#joint) this.#settled.update(this.#context, this.#joint.peer);
    this.#gatherEvidence();
    const isBesideStall = this.#takeOverFromStalledPeer();
    if (this.#member.startsRefused(nowMs) === null) {
      if (!isBesideStall) this.#abandonClaim();
      this.#resume();
      this.#view = viewOf(this.#tie);
      return;
    }
    if (!isBesideStall) this.#breakTie();
    this.#view = viewOf(this.#tie, {
      sinceMs: this.#view.sinceMs ?? wallMs,
      mayGoOn: this.#conditions.wouldContinue(this.#joint) && this.#conditions.ownsObjects(),
      queryProblem: this.#evidence.problem,
      nowMs,
      wallMs,
    });
  }

  peerProbed(token: number, finding: PeerFinding): void {
    this.#evidence.probed(token, finding);
  }

  /** Returns the fencing confirmation that the sole voter must commit first as leader, once. */
  takeConfirmation(): TieConfirmation | undefined {
    if (this.#tie.state !== 'won') return undefined;
    const { proof } = this.#tie;
    this.#send({ kind: 'recorded' });
    return proof;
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
    const isWell = membership.stateOf(node) === 'alive' && !this.#conditions.isStalled(node);
    if (needs?.other !== node || needs.objects.length > 0 || isWell) return false;
    const joint = this.#joint;
    // The status reports the loss of quorum when the lease ends, which is before the leader is given up.
    if (leader !== undefined && (!joint || this.#member.startsRefused(nowMs) === null)) return false;
    const refuse = (response: ApiResponse) => outbox.emit({ kind: 'answer', requestId, response });
    const problem = whyNotAlone(autonomy.mayBreakTie ? joint : undefined, node, replica.consensus);
    if (problem !== undefined) refuse(refusal('GO_ON_REFUSED', { node, self: options.name, problem }));
    else if (!fenceSetup.enabled || this.#devices.powerDevicesOf(node).length === 0)
      refuse(refusal('FENCING_FAILED', { node, problem: 'no enabled fence device can switch it off' }));
    else {
      this.#requests.add(requestId, request);
      if ('requested' in TIE_CHART.states[this.#tie.state].on) this.#send({ kind: 'requested' });
      this.#service.cancelCheck(node);
      this.#service.queue.backOff.forget(node);
    }
    return true;
  }

  /**
   * Applies rule 9 with an operator's confirmation that the peer is off. Returns the reason if that is not allowed.
   * Otherwise this node becomes the sole voter, and records the confirmation once it is the leader.
   */
  confirmByOperator(node: string, operator: string): string | undefined {
    const joint = this.#joint;
    const { outbox, replica } = this.#context;
    const obstacle = whyNotAlone(joint, node, replica.consensus);
    if (!joint || obstacle !== undefined) return obstacle;
    if (replica.consensus.isDiskHung) return 'the disk of this node accepts no writes';
    if (!this.#conditions.ownsObjects()) {
      return `${node} may have won the S3 tiebreaker and continued alone, and may have newer data`;
    }
    const problem = this.#becomeSoleVoter(joint, {
      target: node,
      targetIncarnation: this.#conditions.newestIncarnation(joint),
      method: 'operator',
      device: operator,
    });
    if (problem !== undefined) return problem;
    this.#send({ kind: 'decided', victory: { by: 'operator' } });
    const text = `${operator} confirmed that ${node} is off: continuing as the only voter`;
    outbox.log('warn', 'sole-voter', text, { target: node });
    return undefined;
  }

  /** The only place where the state changes. No order, check or backoff outlasts the states of fencing. */
  #send(event: TieEvent): void {
    const before = this.#tie;
    this.#tie = nextTie(before, event);
    if (!isFencing(before) || isFencing(this.#tie)) return;
    this.#service.cancel(before.peer, this.#requester);
    this.#service.cancelCheck(before.peer);
    this.#service.queue.backOff.forget(before.peer);
  }

  /** A shutdown that begins during the tie changes this node's turn, so its delay must be computed again. */
  #followShutdown(): void {
    const { yieldsInTie } = this.#context.autonomy;
    if (this.#yields === yieldsInTie) return;
    this.#yields = yieldsInTie;
    if (this.#tie.state === 'awaitingTurn') this.#send({ kind: 'turnVoid' });
    this.#abandonClaim();
  }

  /** Begins as soon as the peer is suspected, so that the evidence is there by the time that the peer is lost. */
  #gatherEvidence(): void {
    const joint = this.#joint;
    const { isWatching } = this.#watcher;
    const isWanted =
      joint !== undefined &&
      !usesDevices(this.#tie) &&
      this.#conditions.expectsToFence(joint) &&
      (isWatching || this.#orderFor(joint).delayMs > 0);
    if (isWanted)
      this.#evidence.advance(joint.peer, () => this.#devices.queriedLevels(joint.peer), isWatching);
    else this.#evidence.reset();
  }

  /** Ends what is left of a tie, and prepares for the next one, while this node has authority. */
  #resume(): void {
    this.#windDown();
    const tie = this.#tie;
    if (!isFencing(tie))
      this.#requests.tieEnded({ isConfirmed: tie.state === 'won' && tie.by === 'fencing' });
    if (tie.state === 'won') this.#send({ kind: 'resumed' });
    this.#joint = nextJointAuthority(this.#joint, this.#context.replica);
    this.#watcher.update(this.#joint);
  }

  /** The witness objects come first. Fencing follows only for a voter list that has none. */
  #breakTie(): void {
    const needs = this.#context.replica.consensus.soleVoterNeeds;
    const joint = this.#joint;
    const mayFence = needs === undefined || needs.objects.length === 0 || this.#claimFromLostPeer(needs);
    // An order that is winding down may concern an earlier peer.
    const isSamePeer = !isFencing(this.#tie) || this.#tie.peer === joint?.peer;
    if (mayFence && isSamePeer && joint && this.#conditions.isTied(joint)) this.#fence(joint);
    else this.#windDown();
  }

  /** Returns true if this node owns the witness objects, and must fence its peer nevertheless. */
  #claimFromLostPeer(needs: SoleVoterNeeds): boolean {
    if (!this.#conditions.mayClaim(needs, this.#joint)) {
      this.#abandonClaim();
      return false;
    }
    if (!this.#claim(needs)) return false;
    if (!needs.mustFence) this.#winByWitnessObject(needs);
    return needs.mustFence;
  }

  /**
   * Claims the witness objects beside a peer that answers heartbeats, but without which nothing can be committed. The
   * peer then loses only its vote. Returns true while that is in progress.
   */
  #takeOverFromStalledPeer(): boolean {
    const { replica, autonomy } = this.#context;
    const needs = replica.consensus.soleVoterNeeds;
    const isOwn = needs !== undefined && needs.objects.length > 0 && !needs.mustFence && autonomy.mayBreakTie;
    if (this.isTakingOver && !(isOwn && this.#conditions.ownsObjects())) this.#send({ kind: 'objectsLost' });
    if (!isOwn || isFencing(this.#tie)) return false;
    if (!this.isTakingOver) {
      if (!this.#conditions.mayTakeOver(needs, this.#joint)) return false;
      if (!this.#claim(needs)) return true;
      this.#send({ kind: 'wonBesideStall' });
    }
    this.#context.timers.after('tie', this.#context.timing.heartbeatMs);
    this.#winByWitnessObject(needs);
    return true;
  }

  /** Creates the witness objects in this node's turn (rule 19). Returns true once it owns them all. */
  #claim({ objects, other }: SoleVoterNeeds): boolean {
    const { nowMs, witnessObjects, timers, waits } = this.#context;
    if (this.#tie.state === 'idle' || this.#tie.state === 'won') this.#beginClaim(other);
    if (!isClaiming(this.#tie)) return this.#conditions.ownsObjects();
    const { atMs, reason } = this.#tie.turn;
    const wait = { name: 'turn', awaited: 'the turn to claim the S3 tiebreaker against NODE', reason };
    if (waits.lasts(wait, other, atMs)) return false;
    for (const object of objects) {
      const response = witnessObjects.query('create', object, nowMs, NEVER);
      if (response === undefined) continue;
      if (response.problem !== undefined) timers.after('object store', RETRY_MS);
      this.#send({ kind: 'storeResponded', response });
    }
    return this.#conditions.ownsObjects();
  }

  #beginClaim(peer: string): void {
    const { nowMs, outbox, timing } = this.#context;
    // A peer with a longer detection timeout notices the tie later.
    const lagMs = detectionSkewMs(this.#context) - timing.detectionMs;
    const attributes = this.#member.operations.attributes.toRecord();
    const { turn, reason } = tieTurn(this.#context, this.#tiePeer(peer), attributes);
    const delayMs = (CLAIM_TURN_MS + lagMs) * turn;
    this.#send({ kind: 'claimBegun', turn: { atMs: nowMs + delayMs, reason } });
    const text = `${peer} is unreachable: the S3 tiebreaker decides which node continues`;
    outbox.log('warn', 'tie', text, { target: peer, delayMs });
  }

  #abandonClaim(): void {
    if (this.#tie.state === 'claiming') this.#send({ kind: 'calledOff' });
  }

  #winByWitnessObject({ other, objects }: SoleVoterNeeds): void {
    const { replica, incarnation, nowMs, outbox, wonObjects } = this.#context;
    assert(this.#conditions.ownsObjects(), 'a node must own every witness object that it claims (rule 19)');
    const claims = objects.map(({ name }) => name);
    const answer = replica.consensus.commitSoleVoter({ incarnation, claims }, nowMs);
    if (!answer.ok) return;
    wonObjects.record({ objects, loser: other, index: answer.index });
    this.#joint = undefined;
    const problem = this.isTakingOver ? 'makes no progress' : 'is unreachable';
    const listensSinceMs = this.#conditions.unseenSinceMs(other);
    this.#send({ kind: 'decided', victory: { by: 'witness object', listensSinceMs } });
    const text = `${other} ${problem} and this node won the S3 tiebreaker: continuing as the only voter`;
    outbox.log('warn', 'sole-voter', text, { target: other });
  }

  /** Takes the next step towards the fencing of the peer, while the tie lasts. */
  #fence(joint: JointAuthority): void {
    if (!hasOrder(this.#tie) && this.#isConfirmedAlready(joint)) return;
    if (!isFencing(this.#tie)) this.#send({ kind: 'peerLost', peer: joint.peer });
    if (this.#tie.state === 'windingDown') this.#send({ kind: 'lostAgain' });
    if (this.#tie.state === 'checking' && this.#mayRepeat(joint.peer)) this.#send({ kind: 'checked' });
    if (this.#tie.state === 'tied' || this.#tie.state === 'awaitingTurn') this.#orderInTurn(joint);
    else if (this.#tie.state === 'answered') this.#judge(joint, this.#tie.outcome);
  }

  /**
   * Returns true if a fence agent that ran on this node, for any leader, has fenced the peer or is still running.
   * Otherwise the peer would be fenced again merely because the result could not be committed.
   */
  #isConfirmedAlready(joint: JointAuthority): boolean {
    const { fenceRuns } = this.#context;
    const { peer: target } = joint;
    const targetIncarnation = this.#conditions.newestIncarnation(joint);
    const known = fenceRuns.confirmationOf(target, targetIncarnation);
    if (!known?.method || !breaksTie(known.method)) return fenceRuns.runningAgainst(target) !== undefined;
    const { method, device } = known;
    this.#confirmed(joint, { target, targetIncarnation, method, device }, known);
    return true;
  }

  #mayRepeat(target: string): boolean {
    const { waits, timing } = this.#context;
    const devices = this.#devices.powerDevicesOf(target);
    const atMs = this.#service.retryAtMs(target, this.#requester, devices, timing.linksReturnMs);
    return !waits.lasts(WAITS.retry, target, atMs);
  }

  /** Gives the order in this node's turn, or as soon as the peer is down. */
  #orderInTurn(joint: JointAuthority): void {
    const { membership, waits } = this.#context;
    const { peer: target } = joint;
    const evidence = this.#evidence;
    const notBeforeMs = this.#tie.state === 'tied' ? this.#tie.notBeforeMs : 0;
    if (waits.lasts(WAITS.lateExecution, target, notBeforeMs)) return;
    const isDown = evidence.isPeerDown || membership.peer(target)?.isReportedDown === true;
    if (evidence.isProbing && !isDown) return;
    const order = this.#orderFor(joint);
    const tie = this.#tie;
    const turnAtMs =
      evidence.takeReturn() || tie.state !== 'awaitingTurn' ? this.#chooseTurn(order) : tie.turnAtMs;
    const wait = { name: 'turn', awaited: 'the turn to fence NODE', reason: order.delayReason };
    if (!isDown && (waits.lasts(wait, target, turnAtMs) || evidence.isUnknownSince(turnAtMs))) return;
    assert(
      this.#conditions.wouldContinue(joint),
      'only a node that could continue alone may fence in a tie (rule 9)',
    );
    assert(this.#conditions.ownsObjects(), 'a node must win the witness objects before it fences (rule 19)');
    evidence.reset();
    this.#service.queue.backOff.maxAttempts = NEVER;
    if (this.#service.order({ ...order, delayMs: 0 }, this.#requester)) this.#send({ kind: 'ordered' });
  }

  #chooseTurn({ target, delayMs }: FenceOrder): number {
    const { nowMs, outbox, oneWayPeers } = this.#context;
    const turnAtMs = nowMs + delayMs;
    this.#send({ kind: 'turnChosen', turnAtMs });
    const problem = oneWayPeers.problem(target, nowMs);
    const why = problem === undefined ? '' : `: ${problem}`;
    const onlyIfDown = `${target} is fenced only if it is down, as this node could not take over`;
    if (delayMs === NEVER) outbox.log('warn', 'tie', onlyIfDown, { target });
    else outbox.log('warn', 'tie', `fencing ${target} to break the tie${why}`, { target, delayMs });
    return turnAtMs;
  }

  #orderFor(joint: JointAuthority): FenceOrder & { readonly delayReason: string } {
    const { fenceSetup, options } = this.#context;
    const { peer: target } = joint;
    const order = {
      id: `tie-${target}`,
      target,
      targetIncarnation: this.#conditions.newestIncarnation(joint),
    };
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
    const ownLevels = this.#devices.levelsOf(options.name);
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

  #tiePeer(peer: string): TiePeer {
    return {
      peer,
      wasLeader: this.#joint?.wasLeader ?? false,
      settledIndex: this.#settled.index,
      mayHaveBeenSilent: this.#evidence.mayHaveBeenSilent,
    };
  }

  /**
   * Ends the fencing after the tie is over. An order in flight is awaited, because without its result the peer would be
   * reset a second time. An agent that runs for longer than its device normally takes is cancelled: it has probably not
   * reached the device, and would fence a healthy node once it does.
   */
  #windDown(): void {
    const { nowMs, timers } = this.#context;
    if (this.#tie.state === 'fencing') this.#send({ kind: 'tieEnded' });
    const tie = this.#tie;
    if (!isFencing(tie)) return;
    if (tie.state !== 'windingDown') this.#send({ kind: 'calledOff' });
    else if (timers.hasPassed('tie', this.#devices.usualEndMs(tie.peer)))
      this.#send({ kind: 'orderCancelled', nowMs });
  }

  /** The next order waits for the next round, or a node that was just fenced would be fenced twice. */
  #judge(joint: JointAuthority, outcome: FenceOutcome): void {
    const { ok, method, device, order, reason } = outcome;
    const { target, targetIncarnation } = order;
    this.#context.dirtyFlags.dirty = true;
    // An order from an earlier tie proves nothing about the peer's newer incarnation.
    const isCurrent = targetIncarnation >= this.#conditions.newestIncarnation(joint);
    if (isCurrent && ok && breaksTie(method))
      this.#confirmed(joint, { target, targetIncarnation, method, device }, outcome);
    else if (isCurrent) {
      this.#requests.failed(ok ? 'the node was only cut off from a fabric, which breaks no tie' : reason);
      this.#context.outbox.log('error', 'tie-unbroken', `fencing of ${target} is not confirmed: ${reason}`, {
        target,
        method,
      });
    }
    if (this.#tie.state === 'answered') this.#send({ kind: ok ? 'provedNothing' : 'failed' });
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
    const proof: TieConfirmation = {
      kind: 'proof',
      ...confirmation,
      atMs: wallMs,
      ...(tookMs === undefined ? {} : { tookMs }),
      ...(powerOn && { powerOn }),
    };
    this.#send({ kind: 'decided', victory: { by: 'fencing', proof } });
    outbox.log('warn', 'sole-voter', `${target} was fenced: continuing as the only voter`, {
      target,
      device,
    });
  }

  /** Makes this node the sole voter. Returns the reason if the consensus layer refuses. */
  #becomeSoleVoter(
    { peer, membersIndex, peerIncarnation }: JointAuthority,
    confirmation: Confirmation,
  ): string | undefined {
    const isOfPeer = confirmation.target === peer && confirmation.targetIncarnation >= peerIncarnation;
    assert(isOfPeer, 'a tie must be decided by the fencing of the incarnation that took part (rule 9)', {
      peer,
    });
    const { replica, incarnation, wallMs, nowMs, witnessObjects, wonObjects } = this.#context;
    const authority = { incarnation, membersIndex, peerIncarnation };
    const objects = replica.consensus.soleVoterNeeds?.objects ?? [];
    const claims = objects.filter((object) => witnessObjects.isOwn(object)).map(({ name }) => name);
    const facts = { incarnation, authority, proof: { ...confirmation, confirmedAt: String(wallMs) }, claims };
    const answer = replica.consensus.commitSoleVoter(facts, nowMs);
    if (!answer.ok) return answer.reason;
    wonObjects.record({ objects, loser: confirmation.target, index: answer.index });
    this.#joint = undefined;
    return undefined;
  }
}
