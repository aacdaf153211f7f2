import { campaignRank } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../node-context.ts';

type Context = Uses<'options' | 'replica' | 'membership' | 'nowMs'>;

/** Delay between successive voters' campaigns, in milliseconds. Covers a few round trips and fsyncs. */
const STAGGER_MS = 40;

/**
 * Reports a suspected leader to Raft, staggered across the voters in name order so that simultaneous detection does not
 * split the vote. Raft itself still waits for the leader lease to expire.
 */
export class LeaderSuspicion {
  readonly #context: Context;
  #suspected: string | undefined;
  #dueMs = NEVER;

  constructor(context: Context) {
    this.#context = context;
  }

  suspect(peer: string): void {
    const { replica, nowMs } = this.#context;
    const { leader, leaderLeaseUntilMs } = replica.consensus;
    if (leader !== peer || this.#suspected === peer) return;
    this.#suspected = peer;
    this.#dueMs = Math.max(nowMs, leaderLeaseUntilMs) + campaignRank(this.#context) * STAGGER_MS;
  }

  /** Reports the leader as unreachable to Raft once this node's delay has elapsed. */
  advance(): void {
    const { replica, membership, nowMs } = this.#context;
    if (nowMs < this.#dueMs) return;
    const peer = this.#suspected;
    this.#suspected = undefined;
    this.#dueMs = NEVER;
    if (peer === undefined || replica.consensus.leader !== peer) return;
    if (membership.stateOf(peer) !== 'alive') replica.consensus.suspectLeader(peer, nowMs);
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }
}
