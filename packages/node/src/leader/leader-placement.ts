import { findVoter } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../node-context.ts';
import { isDiskStalled } from '../stalled-disks.ts';
import type { TimedPart } from '../timed-part.ts';
import { RECORDED_TIMING_LEVEL } from '../timing.ts';
import { isPresent } from './members/voter-reconciler.ts';

/**
 * Moves the leadership away from a node that cannot reach a running peer, which it would otherwise have to fence. The
 * successor must miss fewer nodes than this one, so the leadership cannot circle. It may be a witness.
 */
export class LeaderPlacement implements TimedPart {
  readonly #context: NodeContext;
  #transferAtMs = NEVER;
  #recheckAtMs = NEVER;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  advance(): void {
    const { replica, nowMs, timing, outbox } = this.#context;
    const { consensus, state } = replica;
    // Older nodes do not say which peers they miss.
    if (state.featureLevel < RECORDED_TIMING_LEVEL) return;
    const isWitness = findVoter(consensus.members.members, consensus.self)?.witness === true;
    if (isWitness) consensus.keepLeadership(this.#isBetterThanDataVoters(), nowMs);
    // No event announces that a path between two other nodes has recovered.
    this.#recheckAtMs = isWitness && replica.isLeader ? nowMs + timing.detectionMs : NEVER;
    const cutOff = replica.isLeader ? this.#cutOffNodes() : [];
    // The other voters notice a broken path of their own at the same time, and need a heartbeat to say so.
    const nextMs = nowMs + 2 * timing.heartbeatMs;
    this.#transferAtMs = cutOff.length === 0 ? NEVER : Math.min(this.#transferAtMs, nextMs);
    if (nowMs < this.#transferAtMs) return;
    this.#transferAtMs = nextMs;
    const successor = this.#findSuccessor(cutOff.length);
    if (successor === undefined || !consensus.transferLeadership(successor, nowMs).ok) return;
    // Writes are refused during a transfer, so one that does not complete is not repeated at once.
    this.#transferAtMs = nowMs + 2 * timing.detectionMs;
    const text = `transferring the leadership to ${successor}, because this node cannot reach ${cutOff.join(', ')}`;
    outbox.log('warn', 'leader-moving', text, { successor, unreachable: cutOff });
  }

  nextDeadlineMs(): number {
    return Math.min(this.#transferAtMs, this.#recheckAtMs);
  }

  /** Returns the admitted nodes that only others reach. Flap damping keeps that state after a path has recovered. */
  #cutOffNodes(): string[] {
    const { replica, membership, nowMs, timing } = this.#context;
    const found: string[] = [];
    for (const { name, status } of replica.state.members.values()) {
      if (status !== 'admitted' || membership.stateOf(name) !== 'unreachable') continue;
      if (nowMs - membership.contactMs(name) >= timing.detectionMs) found.push(name);
    }
    return found;
  }

  #findSuccessor(cutOff: number): string | undefined {
    const { replica, membership } = this.#context;
    const { consensus, state } = replica;
    const fit = consensus.members.members.voters.filter(
      ({ name }) =>
        isPresent(this.#context, name) &&
        !state.members.get(name)?.leaving &&
        !isDiskStalled(this.#context, name) &&
        this.#missedBy(name) <= membership.unreached - cutOff,
    );
    return (fit.find(({ witness }) => !witness) ?? fit[0])?.name;
  }

  #isBetterThanDataVoters(): boolean {
    const { replica, membership } = this.#context;
    const present = replica.consensus.members.members.voters.filter(
      ({ name, witness }) => !witness && membership.stateOf(name) === 'alive',
    );
    return present.length > 1 && present.every(({ name }) => this.#missedBy(name) > membership.unreached);
  }

  #missedBy(name: string): number {
    return this.#context.membership.peer(name)?.unreached ?? 0;
  }
}
