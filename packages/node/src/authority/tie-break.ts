import { findVoter, type SoleVoterFacts, type SoleVoterNeeds } from '@holdfast/consensus';
import { breaksTie, type FenceOrder, type FenceOutcome } from '@holdfast/fencing';
import { type FenceResult, NEVER } from '@holdfast/ports';
import type { FenceBans } from '../leader/fencing/fence-hosts.ts';
import type { LocalMember } from '../member/local-member.ts';
import type { RunIds } from '../member/run-ids.ts';
import type { NodeContext } from '../node-context.ts';
import type { ReplicatedCommand } from '../replicated/command.ts';
import { ownFenceBans } from '../status/own-resources.ts';
import { TieClaim } from './tie-claim.ts';
import { TieFencing } from './tie-fencing.ts';
import { tieTurnMs } from './tie-turn.ts';

/** The state when this node last had authority together with the other of two voters (rule 9 i). */
interface Together {
  readonly membersIndex: number;
  readonly peer: string;
  readonly peerIncarnation: number;
  readonly led: boolean;
}

type Proof = Omit<NonNullable<SoleVoterFacts['proof']>, 'confirmedAt'>;

/**
 * The tiebreaker for two voters: the node that confirms its peer powered off or reset continues alone (rule 9). This is
 * the only place where a node fences without a majority, and only a confirmation from a power fence device or an
 * operator counts. With a witness object, the node that creates it continues and then fences like any leader (rule 19).
 */
export class TieBreak {
  readonly #context: NodeContext;
  readonly #fencing: TieFencing;
  readonly #member: LocalMember;
  readonly #claim: TieClaim;
  readonly #bornMs: number;
  #together: Together | undefined;
  #proof: Extract<ReplicatedCommand, { kind: 'proof' }> | undefined;
  /** Whether fencing of the peer may be in progress. */
  #isFencing = false;
  /** Cached for the duration of a tie, because the configuration cannot change without a leader. */
  #bans: FenceBans | undefined;
  #yields = false;

  constructor(context: NodeContext, { member, runIds }: { member: LocalMember; runIds: RunIds }) {
    this.#context = context;
    this.#member = member;
    this.#fencing = new TieFencing(context, runIds, () => {
      this.#bans ??= ownFenceBans(context, member.desk);
      return this.#bans;
    });
    this.#claim = new TieClaim(context);
    this.#bornMs = context.nowMs;
  }

  /** Checks whether there is a tie and takes the next step to break it. */
  advance(): void {
    const { tie, wallMs, nowMs, autonomy } = this.#context;
    if (this.#yields !== autonomy.yieldsInTie) {
      // A shutdown that begins during the tie changes this node's turn.
      this.#yields = autonomy.yieldsInTie;
      this.#fencing.withdrawWaiting();
      this.#claim.standDown();
    }
    if (this.#member.startsRefused(nowMs) === null) {
      this.#standDown();
      this.#claim.standDown();
      this.#remember();
      this.#bans = undefined;
      const none = {
        sinceMs: undefined,
        problem: undefined,
        fencesAtMs: undefined,
        listensSinceMs: undefined,
      };
      Object.assign(tie, { ...none, mayGoOn: false });
      return;
    }
    this.#seekProof();
    tie.sinceMs ??= wallMs;
    tie.mayGoOn = this.#together !== undefined && this.#isListOf(this.#together) && this.#ownsObjects();
    tie.problem = this.#fencing.problem;
    const { waitsUntilMs } = this.#fencing;
    tie.fencesAtMs = waitsUntilMs === undefined ? undefined : wallMs + waitsUntilMs - nowMs;
  }

  /** Advances the claim of the witness objects (rule 19). Returns true if fencing must not be attempted now. */
  #isObjectOpen(): boolean {
    const needs = this.#context.replica.consensus.soleVoterNeeds;
    if (needs === undefined || needs.objects.length === 0) return false;
    if (!this.#mayClaim(needs)) {
      this.#claim.standDown();
      return true;
    }
    const led = this.#together?.led ?? false;
    const attributes = this.#member.desk.attributes.toRecord();
    if (!this.#claim.advance(needs, { peer: needs.other, led }, attributes)) return true;
    if (needs.proof) return false;
    this.#goOnByObject(needs);
    return true;
  }

  /** Returns true if the peer is lost or was never seen by this incarnation: a node that boots alone may claim too. */
  #mayClaim({ other, objects }: SoleVoterNeeds): boolean {
    const { replica, membership, timing, nowMs, autonomy } = this.#context;
    if (replica.consensus.leader !== undefined || !autonomy.mayBreakTie) return false;
    if (membership.ownHealth !== 'good') return false;
    // Without markers, a node that has restarted cannot tell an unclaimed object from one that was won and deleted.
    if (!this.#together && objects.some(({ voters }) => voters === undefined)) return false;
    if (this.#isGone(other)) return true;
    return !this.#wasHeard(other) && nowMs >= this.#bornMs + timing.startGraceMs;
  }

  /** Returns true if the peer is lost, or has exited without a log entry, so that its services may still run. */
  #isGone(other: string): boolean {
    const { replica, membership } = this.#context;
    const state = membership.stateOf(other);
    return state === 'lost' || (state === 'left' && replica.state.members.get(other)?.status !== 'left');
  }

  #wasHeard(other: string): boolean {
    return this.#context.membership.peer(other)?.lastHeardMs !== undefined;
  }

  #goOnByObject({ other, objects }: SoleVoterNeeds): void {
    const { replica, incarnation, nowMs, outbox, tie, wonObjects } = this.#context;
    const claims = objects.map(({ name }) => name);
    const answer = replica.consensus.commitSoleVoter({ incarnation, claims }, nowMs);
    if (!answer.ok) return;
    wonObjects.record({ objects, loser: other, index: answer.index });
    tie.listensSinceMs = this.#wasHeard(other) ? undefined : this.#bornMs;
    this.#claim.standDown();
    this.#together = undefined;
    const text = `${other} is not heard, and the witness object is this member's: going on alone`;
    outbox.log('warn', 'sole-voter', text, { target: other });
  }

  #seekProof(): void {
    if (this.#isObjectOpen()) return;
    const together = this.#together;
    if (!together) return;
    if (!this.#isTied(together)) {
      this.#standDown();
      return;
    }
    if (!this.#fencing.isOrdered && this.#isProvenAlready(together)) return;
    this.#isFencing = true;
    const outcomes = this.#fencing.advance(together.peer, () => this.#orderAbout(together));
    for (const outcome of outcomes) this.#settle(together, outcome);
  }

  /**
   * Returns true if a fence agent that ran here for any leader has fenced the peer or is still running. This avoids
   * fencing the peer again only because the result could not be committed.
   */
  #isProvenAlready(together: Together): boolean {
    const { fenceNotes } = this.#context;
    const { peer: target } = together;
    const targetIncarnation = this.#newestLife(together);
    const known = fenceNotes.proofOf(target, targetIncarnation);
    if (!known?.method || !breaksTie(known.method)) return fenceNotes.isBusy(target);
    const { method, device, tookMs } = known;
    this.#proven(together, { target, targetIncarnation, method, device }, tookMs);
    return true;
  }

  #orderAbout(together: Together): FenceOrder {
    const { fenceSetup, options } = this.#context;
    const timeoutMs = this.#fencing.longestMs(options.name);
    const attributes = this.#member.desk.attributes.toRecord();
    return {
      id: `tie-${together.peer}`,
      target: together.peer,
      targetIncarnation: this.#newestLife(together),
      action: fenceSetup.action,
      delayMs: tieTurnMs(this.#context, together, timeoutMs, attributes),
      requestedBy: options.name,
      reason: 'the other one of two voters is lost (rule 9)',
    };
  }

  #newestLife({ peer, peerIncarnation }: Together): number {
    return Math.max(peerIncarnation, this.#context.membership.peer(peer)?.incarnation ?? 0);
  }

  /** Handles a fence agent's result. Returns false if the run was not started by the tiebreaker. */
  result(result: FenceResult): boolean {
    return this.#fencing.result(result);
  }

  /** Returns true if `node` is the other of two voters and is unreachable, so that this node has no quorum. */
  isWithout(node: string): boolean {
    const { replica, options, membership } = this.#context;
    const { voters } = replica.consensus.members.members;
    const state = membership.stateOf(node);
    const isOther = node !== options.name && voters.some(({ name }) => name === node);
    return isOther && voters.length <= 2 && state !== 'alive' && state !== 'suspected';
  }

  /**
   * Applies rule 9 with an operator's confirmation that the peer is off. Returns the reason if that is not allowed.
   * Otherwise this node becomes the sole voter, and records the confirmation once it is the leader.
   */
  vouched(node: string, operator: string): string | undefined {
    const together = this.#together;
    const { options, outbox } = this.#context;
    if (together?.peer !== node || !this.#isListOf(together)) {
      return `${node} may have gone on after ${options.name} ended, with newer data`;
    }
    if (!this.#ownsObjects()) {
      return `${node} may have created the witness object and gone on, with newer data`;
    }
    const problem = this.#goOnAlone(together, {
      target: node,
      targetIncarnation: this.#newestLife(together),
      method: 'operator',
      device: operator,
    });
    if (problem !== undefined) return problem;
    outbox.log('warn', 'sole-voter', `${operator} says that ${node} is off: going on alone`, {
      target: node,
    });
    return undefined;
  }

  /** Returns true if this node created every witness object that decides the tie, or if there is none. */
  #ownsObjects(): boolean {
    const { objects = [] } = this.#context.replica.consensus.soleVoterNeeds ?? {};
    return objects.every((object) => this.#context.witnessObjects.isOwn(object));
  }

  /** Returns and clears the fencing confirmation that the sole voter must commit first as leader. */
  takeProof(): Extract<ReplicatedCommand, { kind: 'proof' }> | undefined {
    const proof = this.#proof;
    this.#proof = undefined;
    return proof;
  }

  nextDeadlineMs(): number {
    const claimMs = this.#claim.nextDeadlineMs();
    return claimMs > this.#context.nowMs ? Math.min(claimMs, this.#fencingDueMs()) : this.#fencingDueMs();
  }

  #fencingDueMs(): number {
    if (!this.#isFencing) return NEVER;
    const dueMs = this.#fencing.nextDeadlineMs();
    // A deadline in the past belongs to an attempt that has already been made or is awaiting its result.
    return dueMs > this.#context.nowMs ? dueMs : NEVER;
  }

  #remember(): void {
    const { replica, options } = this.#context;
    const { voters } = replica.consensus.members.members;
    const { committedMembers, members } = replica.consensus;
    const other = voters.find(({ name }) => name !== options.name);
    const two = voters.length === 2 && findVoter(members.members, options.name) !== undefined;
    if (!two || !other || committedMembers.index !== members.index) {
      // After fencing, this node may still continue from a voter list that it has appended but could not commit alone.
      if (!this.#together || !this.#isListOf(this.#together)) this.#together = undefined;
      return;
    }
    const record = replica.state.members.get(other.name);
    if (record?.status !== 'admitted') return;
    const led = replica.isLeader;
    const known = this.#together;
    if (
      known?.membersIndex === members.index &&
      known.peerIncarnation === record.incarnation &&
      known.led === led
    ) {
      return;
    }
    this.#together = {
      membersIndex: members.index,
      peer: other.name,
      peerIncarnation: record.incarnation,
      led,
    };
  }

  /**
   * Returns true if the remembered voter list is still the committed one and no later entry removes this node. If one
   * does, this node yields, because the peer may have committed that entry and continued (rule 13).
   */
  #isListOf({ membersIndex }: Together): boolean {
    const { consensus } = this.#context.replica;
    const { committedMembers, members } = consensus;
    if (committedMembers.index !== membersIndex) return false;
    if (findVoter(members.members, consensus.self)?.witness !== false) return false;
    return members.members.voters.every(
      ({ name }) => findVoter(committedMembers.members, name) !== undefined,
    );
  }

  /**
   * Returns true if this node has exactly half of the votes, the peer is silent on every link, and it can be fenced.
   */
  #isTied(together: Together): boolean {
    const { replica, membership, fenceSetup, autonomy } = this.#context;
    if (replica.consensus.leader !== undefined || !this.#isListOf(together)) return false;
    if (!fenceSetup.enabled || !autonomy.mayFenceInTie || membership.ownHealth !== 'good') return false;
    return this.#isGone(together.peer) && this.#fencing.isAble(together.peer);
  }

  /** Winds down fencing because the tie is over. */
  #standDown(): void {
    if (this.#isFencing) this.#isFencing = this.#fencing.letEnd();
  }

  #settle(together: Together, { ok, method, device, order, reason, tookMs }: FenceOutcome): void {
    const { target, targetIncarnation } = order;
    // The order dates from an earlier tie, so its result proves nothing about the peer's newer incarnation.
    if (targetIncarnation < this.#newestLife(together)) return;
    if (ok && breaksTie(method)) {
      this.#proven(together, { target, targetIncarnation, method, device }, tookMs);
      return;
    }
    this.#context.outbox.log('error', 'tie-unbroken', `${target} is not proven off: ${reason}`, {
      target,
      method,
    });
  }

  #proven(together: Together, proof: Proof, tookMs?: number): void {
    const { outbox, wallMs } = this.#context;
    const { target, device } = proof;
    const problem = this.#goOnAlone(together, proof);
    if (problem !== undefined) {
      outbox.log('error', 'tie-unbroken', `this member may not go on alone: ${problem}`, { target });
      return;
    }
    outbox.log('warn', 'sole-voter', `${target} is proven off: going on alone`, { target, device });
    this.#proof = { kind: 'proof', ...proof, atMs: wallMs, ...(tookMs === undefined ? {} : { tookMs }) };
  }

  /** Makes this node the sole voter. Returns the reason if the consensus layer refuses. */
  #goOnAlone({ membersIndex, peerIncarnation }: Together, proof: Proof): string | undefined {
    const { replica, incarnation, wallMs, nowMs, witnessObjects, wonObjects } = this.#context;
    const authority = { incarnation, membersIndex, peerIncarnation };
    const objects = replica.consensus.soleVoterNeeds?.objects ?? [];
    const claims = objects.filter((object) => witnessObjects.isOwn(object)).map(({ name }) => name);
    const facts = { incarnation, authority, proof: { ...proof, confirmedAt: String(wallMs) }, claims };
    const answer = replica.consensus.commitSoleVoter(facts, nowMs);
    if (!answer.ok) return answer.reason;
    wonObjects.record({ objects, loser: proof.target, index: answer.index });
    this.#isFencing = false;
    this.#fencing.giveUp();
    this.#together = undefined;
    return undefined;
  }
}
