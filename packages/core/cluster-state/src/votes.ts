import type { Voter } from '@holdfast/consensus';
import type { ReadOnlyNode } from './read-only-node.ts';

/** Replacing a lost leader takes one detection timeout, and up to two more after a split vote. */
export const ELECTION_DETECTIONS = 3;

/**
 * Returns true if a witness would have a veto among these voters. A leaving node then keeps its vote (rule 13). With
 * two nodes and a witness, any two of the three have quorum, so it does not matter which node comes back first.
 */
export function witnessHasVeto(voters: readonly Voter[]): boolean {
  const witnesses = voters.filter(({ witness }) => witness).length;
  return witnesses > 0 && witnesses * 2 >= voters.length;
}

/** Returns the number of reachable voters that campaign before this node when the leader fails. */
export function campaignRank({
  replica,
  membership,
  options,
}: Pick<ReadOnlyNode, 'replica' | 'membership' | 'options'>): number {
  const { leader } = replica.consensus;
  let rank = 0;
  for (const { name, witness } of replica.consensus.members.members.voters) {
    if (name === options.name) return rank;
    if (name !== leader && !witness && membership.stateOf(name) === 'alive') rank++;
  }
  return rank;
}
