import { isPresent, type NodeRecord, witnessHasVeto } from '@holdfast/cluster-state';
import { findVoter, isMajority, type Voter } from '@holdfast/consensus';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'options' | 'timing' | 'timers' | 'replica' | 'membership' | 'stalledReports' | 'nowMs'>;

/** Timeout for removing the previous identity of a node name, in milliseconds. */
const REPLACE_MS = 10_000;

/** Returns the voters that remain after a node's vote, and all others that an operator has taken, are gone. */
function remainingVoters({ replica }: Context, without: string): Voter[] {
  const { consensus, state } = replica;
  return consensus.members.members.voters.filter(
    ({ name }) => name !== without && !state.members.get(name)?.isVoteTaken,
  );
}

function isStaying(context: Context, name: string): boolean {
  const { consensus, state } = context.replica;
  const record = state.members.get(name);
  return record !== undefined && !record.leaving && (name === consensus.self || isPresent(context, name));
}

/** Returns why an operator's request to take a voter's vote cannot be carried out now, if it cannot. */
export function demotionProblem(context: Context, { name, status }: NodeRecord): string | undefined {
  const rest = remainingVoters(context, name);
  const another = 'give another node a vote first';
  if (rest.length === 0) return `it is the last voter; ${another}`;
  if (witnessHasVeto(rest)) return `witnesses would hold half of the votes or more; ${another}`;
  if (status === 'lost')
    return `it is lost and has not been fenced; fence it first: holdfast node fence ${name}`;
  if (isMajority(rest, (each) => isStaying(context, each))) return undefined;
  const missing = rest.flatMap((each) => (isStaying(context, each.name) ? [] : each.name));
  return `the remaining voters would have no quorum without ${missing.join(' and ')}; ${another}`;
}

/** Reconciles the Raft voter list with the node records, one change at a time (rules 4, 12, 13, 16). */
export class VoterReconciler {
  readonly #context: Context;
  readonly #replacing = new Map<
    string,
    { readonly done: (removed: boolean) => void; readonly untilMs: number }
  >();

  constructor(context: Context) {
    this.#context = context;
  }

  advance(): void {
    this.#considerReplacements();
    this.#considerVotes();
  }

  /**
   * Frees a name for a node with a new identity and an empty store (rule 16) by removing the old identity as voter and
   * learner. `done` receives whether that succeeded in time.
   */
  replace(name: string, done: (removed: boolean) => void): void {
    this.#replacing.set(name, { done, untilMs: this.#context.nowMs + REPLACE_MS });
  }

  #considerReplacements(): void {
    const { replica, nowMs, timing, timers } = this.#context;
    for (const [name, { done, untilMs }] of this.#replacing) {
      const { members, index } = replica.consensus.members;
      const votes = findVoter(members, name) !== undefined;
      const isListed = votes || members.learners.includes(name);
      if (!isListed && index <= replica.consensus.commitIndex) {
        this.#replacing.delete(name);
        done(true);
      } else if (nowMs >= untilMs) {
        this.#replacing.delete(name);
        done(false);
      } else {
        const type = votes ? 'demote' : 'remove-learner';
        if (isListed) replica.proposeMembershipChange({ type, member: name, details: 'new identity' }, nowMs);
        timers.after('voter list', Math.min(timing.heartbeatMs, 50));
      }
    }
  }

  #isWanted({ name, status, leaving }: NodeRecord): boolean {
    return status === 'admitted' && !leaving && isPresent(this.#context, name);
  }

  /** Proposes at most one change towards the voter list that the node records call for. */
  #considerVotes(): void {
    const { replica, nowMs, timing, timers } = this.#context;
    if (replica.state.stopAll) return;
    const { voters, learners } = replica.consensus.members.members;
    for (const name of replica.state.removed.names) {
      if (replica.state.members.has(name)) continue;
      const votes = voters.some((each) => each.name === name);
      if (!votes && !learners.includes(name)) continue;
      const type = votes ? 'demote' : 'remove-learner';
      replica.proposeMembershipChange({ type, member: name, details: 'removed' }, nowMs);
      timers.after('voter list', timing.heartbeatMs);
      return;
    }
    for (const record of replica.state.members.values()) {
      const { name, status } = record;
      if (this.#replacing.has(name)) continue;
      const votes = voters.some((each) => each.name === name);
      const learns = learners.includes(name);
      // A voter with an outdated store is demoted (rule 16), unless there are only two: the other then has no majority.
      const isLost = votes && record.outdated && voters.length > 2;
      if (isLost) {
        const type = 'demote';
        if (replica.proposeMembershipChange({ type, member: name, details: 'outdated store' }, nowMs)) {
          timers.after('voter list', timing.heartbeatMs);
          continue;
        }
      } else if (!votes && !learns) {
        replica.proposeMembershipChange({ type: 'add-learner', member: name }, nowMs);
      } else if (learns && record.voter && !record.outdated && this.#isWanted(record)) {
        replica.proposeMembershipChange({ type: 'promote', member: name, witness: record.witness }, nowMs);
      } else if (votes && record.isVoteTaken && demotionProblem(this.#context, record) === undefined) {
        this.#takeVote(name);
      } else if (votes && status === 'fenced' && voters.length > 3) {
        // Rule 13. A list of three is not shrunk, because two voters could tie where three would keep quorum.
        replica.proposeMembershipChange({ type: 'demote', member: name, details: 'fenced' }, nowMs);
      } else {
        continue;
      }
      timers.after('voter list', timing.heartbeatMs);
      return;
    }
  }

  /** A leader cannot demote itself, so it hands over to a voter that then does. */
  #takeVote(member: string): void {
    const { replica, nowMs } = this.#context;
    if (member !== replica.consensus.self) {
      replica.proposeMembershipChange({ type: 'demote', member, details: 'operator' }, nowMs);
      return;
    }
    const successor = remainingVoters(this.#context, member).find(
      ({ name, witness }) => !witness && isStaying(this.#context, name),
    );
    if (successor) replica.consensus.transferLeadership(successor.name, nowMs);
  }
}
