import type { Voter } from './voters.ts';

/** The outcome of a vote count. */
export type Tally = 'won' | 'pending' | 'lost';

/** Returns the number of votes needed for a quorum: more than half (rule 2). An empty list never has a quorum. */
export function majoritySize(voters: readonly Voter[]): number {
  return Math.floor(voters.length / 2) + 1;
}

export function countVoters(voters: readonly Voter[], includes: (name: string) => boolean): number {
  let count = 0;
  for (const { name } of voters) if (includes(name)) count++;
  return count;
}

/** Returns whether more than half of the voters are selected (rule 2). */
export function isMajority(voters: readonly Voter[], includes: (name: string) => boolean): boolean {
  return countVoters(voters, includes) >= majoritySize(voters);
}

/** Returns whether exactly half of the voters are selected, so that neither side has a majority (rule 9). */
export function isExactlyHalf(voters: readonly Voter[], includes: (name: string) => boolean): boolean {
  return voters.length > 0 && countVoters(voters, includes) * 2 === voters.length;
}

/** Counts votes. `voteOf` returns true if granted, false if rejected, and undefined if still pending. */
export function tally(voters: readonly Voter[], voteOf: (name: string) => boolean | undefined): Tally {
  const needed = majoritySize(voters);
  let granted = 0;
  let open = 0;
  for (const { name } of voters) {
    const vote = voteOf(name);
    if (vote === true) granted++;
    else if (vote === undefined) open++;
  }
  if (granted >= needed) return 'won';
  return granted + open >= needed ? 'pending' : 'lost';
}

/**
 * Returns the highest value that a majority has reached. For match indexes, that is the highest index stored on a
 * majority; for send times of acknowledged heartbeats, the latest time at which a majority followed the leader.
 *
 * @returns -Infinity if there are no voters
 */
export function majorityValue(voters: readonly Voter[], reachedBy: (name: string) => number): number {
  const needed = majoritySize(voters);
  let best = Number.NEGATIVE_INFINITY;
  // Each voter is looked up once. The quadratic loop is deliberate, since there are at most about nine voters.
  const values = voters.map(({ name }) => reachedBy(name));
  for (const value of values) {
    if (value <= best) continue;
    let count = 0;
    for (const other of values) if (other >= value) count++;
    if (count >= needed) best = value;
  }
  return best;
}
