import type { TimedPart } from '@holdfast/cluster-state';
import { isPresent } from '@holdfast/cluster-state';
import { findVoter } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../node-context.ts';

type Context = Uses<
  'options' | 'timing' | 'timers' | 'outbox' | 'replica' | 'membership' | 'stalledReports' | 'nowMs'
>;

const RECHECK_MS = 500;

/**
 * Moves the leadership away from a node that cannot reach a running peer, which it would otherwise have to fence. The
 * successor must miss fewer nodes than this one, so the leadership cannot circle. It may be a witness.
 */
export class LeaderPlacement implements TimedPart {
  readonly #context: Context;
  #keepsLeadership = false;
  #confirmedAtMs = NEVER;
  #notBeforeMs = Number.NEGATIVE_INFINITY;

  constructor(context: Context) {
    this.#context = context;
  }

  advance(): void {
    const { replica, membership, nowMs, timing, outbox, timers } = this.#context;
    const { consensus } = replica;
    const isWitness = findVoter(consensus.members.members, consensus.self)?.witness === true;
    this.#keepsLeadership = isWitness && this.#isBetterThanDataVoters();
    consensus.keepLeadership(this.#keepsLeadership, nowMs);
    const isPartial = replica.isLeader && membership.unreached > 0;
    // No event announces what the other nodes reach.
    if (isPartial || (isWitness && replica.isLeader)) timers.after('leader placement', RECHECK_MS);
    const cutOff = isPartial ? this.#countCutOff() : 0;
    // The other voters notice a broken path of their own at the same time, and need a heartbeat to say so.
    this.#confirmedAtMs =
      cutOff === 0 ? NEVER : Math.min(this.#confirmedAtMs, nowMs + 2 * timing.heartbeatMs);
    const isConfirmed = timers.hasPassed('leader placement', this.#confirmedAtMs);
    if (!isPartial || nowMs < this.#notBeforeMs) return;
    const successor = this.#findSuccessor(isConfirmed ? cutOff : 0);
    if (successor === undefined || !consensus.transferLeadership(successor, nowMs).ok) return;
    // Writes are refused during a transfer, so one that does not complete is not repeated at once.
    this.#notBeforeMs = nowMs + 2 * timing.detectionMs;
    const text = `transferring the leadership to ${successor}, which reaches more nodes than this one`;
    outbox.log('warn', 'leader-moving', text, { successor });
  }

  /** Counts the admitted nodes that only others reach. Flap damping keeps that state after a path has recovered. */
  #countCutOff(): number {
    const { replica, membership, nowMs, timing } = this.#context;
    return [...replica.state.members.values()].filter(
      ({ name, status }) =>
        status === 'admitted' &&
        membership.stateOf(name) === 'unreachable' &&
        nowMs - membership.contactMs(name) >= timing.detectionMs,
    ).length;
  }

  /** Indirect probes show a new broken path quickly. One to a node that was lost meanwhile shows only in the counts. */
  #findSuccessor(cutOff: number): string | undefined {
    const { replica, membership } = this.#context;
    const { consensus, state } = replica;
    const reachesMore = (name: string) =>
      membership.reachDeficit(name) < 0 ||
      (cutOff > 0 && this.#missedBy(name) <= membership.unreached - cutOff);
    const fit = consensus.members.members.voters.filter(
      ({ name }) => reachesMore(name) && isPresent(this.#context, name) && !state.members.get(name)?.leaving,
    );
    return (fit.find(({ witness }) => !witness) ?? fit[0])?.name;
  }

  /** A node behind a broken path keeps its tolerance only while its leader is one that reached it. */
  #isBetterThanDataVoters(): boolean {
    const { replica, membership } = this.#context;
    const data = replica.consensus.members.members.voters.filter(({ witness }) => !witness);
    const present = data.filter(({ name }) => membership.stateOf(name) === 'alive');
    const silent = data.filter(({ name }) => membership.stateOf(name) === 'silent').length;
    if (!this.#keepsLeadership && present.length < 2) return false;
    return present.every(({ name }) => this.#missedBy(name) > membership.unreached - silent);
  }

  #missedBy(name: string): number {
    return this.#context.membership.peer(name)?.unreached ?? 0;
  }
}
