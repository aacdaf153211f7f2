import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../node-context.ts';

/** Head start of each member in line for the leadership over the next. Milliseconds; a few round trips and syncs. */
const TURN_MS = 40;

/**
 * Passes suspicion of the leader on to consensus, one voter after the other in order of names, so that those who
 * noticed at the same moment do not split the vote. Consensus itself still waits until the leader's lease has ended.
 */
export class LeaderSuspicion {
  readonly #context: NodeContext;
  #suspected: string | undefined;
  #dueMs = NEVER;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  suspect(peer: string): void {
    const { replica, nowMs, timing } = this.#context;
    const { leader, lastLeaderContactMs } = replica.consensus;
    if (leader !== peer || this.#suspected === peer) return;
    this.#suspected = peer;
    // Consensus stays loyal for one detection time after the last contact; turns are counted from there.
    const loyalUntilMs = (lastLeaderContactMs ?? nowMs) + timing.detectionMs;
    this.#dueMs = Math.max(nowMs, loyalUntilMs) + placeInLine(this.#context) * TURN_MS;
  }

  /** Once its turn has come: says to consensus that the leader is not heard. */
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

/** How many voters that this member hears are before it in line for the leadership. */
export function placeInLine({ replica, membership, options }: NodeContext): number {
  const { leader } = replica.consensus;
  let place = 0;
  for (const { name, witness } of replica.consensus.members.members.voters) {
    if (name === options.name) return place;
    if (name !== leader && !witness && membership.stateOf(name) === 'alive') place++;
  }
  return place;
}
