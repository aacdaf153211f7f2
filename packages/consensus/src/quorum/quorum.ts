import type { Voter } from './voters.ts';

/** The outcome of a vote count. */
export type Tally = 'won' | 'pending' | 'lost';

/** Returns the total weight of the voters. */
export function totalWeight(voters: readonly Voter[]): number {
  let total = 0;
  for (const { weight } of voters) total += weight;
  return total;
}

/** Returns the weight needed for a quorum: more than half (rule 2). An empty list never has a quorum. */
export function majorityWeight(voters: readonly Voter[]): number {
  return Math.floor(totalWeight(voters) / 2) + 1;
}

/** Returns the total weight of the voters that `includes` selects. */
export function weightOf(voters: readonly Voter[], includes: (name: string) => boolean): number {
  let weight = 0;
  for (const candidate of voters) if (includes(candidate.name)) weight += candidate.weight;
  return weight;
}

/** Returns whether the selected voters hold more than half of the weight (rule 2). */
export function isMajority(voters: readonly Voter[], includes: (name: string) => boolean): boolean {
  return weightOf(voters, includes) >= majorityWeight(voters);
}

/** Returns whether the selected voters hold exactly half, so that neither side has a majority (rule 9). */
export function isExactlyHalf(voters: readonly Voter[], includes: (name: string) => boolean): boolean {
  const total = totalWeight(voters);
  return total > 0 && weightOf(voters, includes) * 2 === total;
}

/** Counts votes. `voteOf` returns true if granted, false if rejected, and undefined if still pending. */
export function tally(voters: readonly Voter[], voteOf: (name: string) => boolean | undefined): Tally {
  const needed = majorityWeight(voters);
  let granted = 0;
  let open = 0;
  for (const { name, weight } of voters) {
    const vote = voteOf(name);
    if (vote === true) granted += weight;
    else if (vote === undefined) open += weight;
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
  const needed = majorityWeight(voters);
  let best = Number.NEGATIVE_INFINITY;
  // Each voter is looked up once. The quadratic loop is deliberate, since there are at most about nine voters.
  const values = voters.map(({ name }) => reachedBy(name));
  for (const value of values) {
    if (value <= best) continue;
    let weight = 0;
    for (let at = 0; at < values.length; at++)
      if ((values[at] as number) >= value) weight += (voters[at] as Voter).weight;
    if (weight >= needed) best = value;
  }
  return best;
}
