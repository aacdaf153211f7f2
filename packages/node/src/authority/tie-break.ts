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

/** The last time that this member had authority together with the other one of two voters (rule 9 i). */
interface Together {
  readonly membersIndex: number;
  readonly peer: string;
  readonly peerIncarnation: number;
  readonly led: boolean;
}

type Proof = Omit<NonNullable<SoleVoterFacts['proof']>, 'confirmedAt'>;

/**
 * Rule 9: of two voters, the one that proves the other powered off or reset goes on alone. The only place where a
 * member without a majority fences, and the only proofs that count are a power device's and a person's word. With a
 * witness object the one that creates it goes on, and then fences as every leader does (rule 19).
 */
export class TieBreak {
  readonly #context: NodeContext;
  readonly #fencing: TieFencing;
  readonly #member: LocalMember;
  readonly #claim: TieClaim;
  readonly #bornMs: number;
  #together: Together | undefined;
  #proof: Extract<ReplicatedCommand, { kind: 'proof' }> | undefined;
  /** Something may be under way against the other one. */
  #isFencing = false;
  /** Read once per tie: without a leader the configuration does not change. */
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

  /** Looks whether there is a tie to break, and goes on breaking it. */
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

  /** Rule 19. Returns true if nothing else may be tried now. */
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

  /** The other one is lost, or was never heard in this life: a machine that boots alone may go on, too. */
  #mayClaim({ other, objects }: SoleVoterNeeds): boolean {
    const { replica, membership, timing, nowMs, autonomy } = this.#context;
    if (replica.consensus.leader !== undefined || !autonomy.mayBreakTie) return false;
    if (membership.ownHealth !== 'good') return false;
    // Without markers, a node that has restarted cannot tell an unclaimed object from one that was won and deleted.
    if (!this.#together && objects.some(({ voters }) => voters === undefined)) return false;
    if (this.#isGone(other)) return true;
    return !this.#wasHeard(other) && nowMs >= this.#bornMs + timing.startGraceMs;
  }

  /** True if the other node is silent, or has exited without the log's knowledge, so that its services may still run. */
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
   * True if a fence agent that ran here, by order of any leader, has proven the end of the other one or is still at
   * work on it: the machine is not fenced again only because the log could not be told.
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

  /** Returns whether the result belongs to a tie. */
  result(result: FenceResult): boolean {
    return this.#fencing.result(result);
  }

  /** True if that member is the other one of two voters and is not heard: nothing can be decided here without it. */
  isWithout(node: string): boolean {
    const { replica, options, membership } = this.#context;
    const { voters } = replica.consensus.members.members;
    const state = membership.stateOf(node);
    const isOther = node !== options.name && voters.some(({ name }) => name === node);
    return isOther && voters.length <= 2 && state !== 'alive' && state !== 'suspected';
  }

  /**
   * Rule 9 with a person's word as proof. Returns why the log does not allow it; undefined: this member goes on
   * alone, and the word is put on record by the leader that it becomes.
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

  /** True if this node has created every witness object that decides the tie, or there is none. */
  #ownsObjects(): boolean {
    const { objects = [] } = this.#context.replica.consensus.soleVoterNeeds ?? {};
    return objects.every((object) => this.#context.witnessObjects.isOwn(object));
  }

  /** The proof to be committed first by the sole voter's leadership. */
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
    // An attempt that was due has been made, or waits for an answer.
    return dueMs > this.#context.nowMs ? dueMs : NEVER;
  }

  #remember(): void {
    const { replica, options } = this.#context;
    const { voters } = replica.consensus.members.members;
    const { committedMembers, members } = replica.consensus;
    const other = voters.find(({ name }) => name !== options.name);
    const two = voters.length === 2 && findVoter(members.members, options.name) !== undefined;
    if (!two || !other || committedMembers.index !== members.index) {
      // With a proof this member can still go on from a list that it has written but could not commit alone.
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
   * True if the list of back then is still the committed one, and this member was not written off since. If it was, it
   * yields: the other one may have committed that and gone on (rule 13).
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

  /** Exactly half, and the other one silent on every path. */
  #isTied(together: Together): boolean {
    const { replica, membership, fenceSetup, autonomy } = this.#context;
    if (replica.consensus.leader !== undefined || !this.#isListOf(together)) return false;
    if (!fenceSetup.enabled || !autonomy.mayFenceInTie || membership.ownHealth !== 'good') return false;
    return this.#isGone(together.peer) && this.#fencing.isAble(together.peer);
  }

  /** The tie is over. */
  #standDown(): void {
    if (this.#isFencing) this.#isFencing = this.#fencing.letEnd();
  }

  #settle(together: Together, { ok, method, device, order, reason, tookMs }: FenceOutcome): void {
    const { target, targetIncarnation } = order;
    // The order was given in an earlier tie: its end is no proof about a life that began since.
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

  /** Returns why the log does not allow it. */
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
