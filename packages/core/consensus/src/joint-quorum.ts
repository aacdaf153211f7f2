import type { Core } from './core.ts';
import { isDiskHung } from './hung-disk.ts';
import { majorityValue, type Tally, tally } from './quorum/quorum.ts';
import { findVoter, type Voter } from './quorum/voters.ts';

/**
 * Returns the voters of the previous member list while a membership change is not known to be committed. Until it is,
 * every decision also needs a majority of the previous list. Thus a demotion must be committed by the old voters (rule
 * 13), and one of two voters cannot remove the other without that voter's consent or a fencing confirmation (rule 9).
 * Returns undefined if only the active list counts, as after the two changes that bypass the old majority (rules 9 and
 * 10).
 */
export function previousVoters(core: Core): readonly Voter[] | undefined {
  const { index, reason } = core.log.members;
  if (index <= core.commitIndex || reason === 'sole-voter' || reason === 'forced') return undefined;
  const { members } = core.log.membersAt(index - 1);
  return members.voters.length === 0 ? undefined : members.voters;
}

/** Returns the highest value reached by a majority of the active and, if needed, the previous voters. */
export function quorumValue(core: Core, reachedBy: (name: string) => number): number {
  const value = majorityValue(core.log.members.members.voters, reachedBy);
  const previous = previousVoters(core);
  return previous === undefined ? value : Math.min(value, majorityValue(previous, reachedBy));
}

/** Tallies an election over the active voters and, during a membership change, the previous ones. */
export function quorumTally(core: Core, voteOf: (name: string) => boolean | undefined): Tally {
  const result = tally(core.log.members.members.voters, voteOf);
  const previous = previousVoters(core);
  if (previous === undefined || result === 'lost') return result;
  const other = tally(previous, voteOf);
  return other === 'won' ? result : other;
}

/** Returns the names of all other members whose votes may count. */
export function otherVoters(core: Core): string[] {
  const names = new Set<string>();
  for (const { name } of core.log.members.members.voters) names.add(name);
  for (const { name } of previousVoters(core) ?? []) names.add(name);
  names.delete(core.options.self);
  return [...names];
}

/**
 * Returns whether this member may campaign: it must be a voter in the active list or, during a membership change, in
 * the previous one. A voter that is being removed may be the only member with the entry that removes it, so it may lead
 * long enough to commit that entry (Raft thesis §4.2.2).
 */
export function mayCampaign(core: Core): boolean {
  // A member with a hung disk could never persist its own vote, and would only hold up the election.
  if (isDiskHung(core)) return false;
  const { self } = core.options;
  if (findVoter(core.log.members.members, self) !== undefined) return true;
  return previousVoters(core)?.some(({ name }) => name === self) === true;
}
