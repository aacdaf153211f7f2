import type { ReplicatedState } from '@holdfast/cluster-state';
import { type Consensus, findVoter } from '@holdfast/consensus';
import { assert } from '@holdfast/ports';

// The first condition of rule 9. `commitSoleVoter` in `consensus` asserts it again, with the fencing confirmation and
// the witness objects of rule 19.

type VoterLists = Pick<Consensus, 'self' | 'members' | 'committedMembers'>;

/** The state at the last time that this incarnation and the other of two voters had authority together. */
export interface JointAuthority {
  readonly membersIndex: number;
  readonly peer: string;
  readonly peerIncarnation: number;
  readonly wasLeader: boolean;
}

/** Returns what a node must remember while it has authority. The object is the same as long as nothing changes. */
export function nextJointAuthority(
  known: JointAuthority | undefined,
  replica: { readonly consensus: VoterLists; readonly state: ReplicatedState; readonly isLeader: boolean },
): JointAuthority | undefined {
  const { consensus, state, isLeader: wasLeader } = replica;
  const { self, committedMembers, members } = consensus;
  const { voters } = members.members;
  const other = voters.find(({ name }) => name !== self);
  const isPair = voters.length === 2 && findVoter(members.members, self) !== undefined;
  // An appended voter list that this node cannot commit alone still lets it continue after fencing.
  if (!isPair || !other || committedMembers.index !== members.index)
    return known && isVoterListCurrent(known, consensus) ? known : undefined;
  const record = state.members.get(other.name);
  if (record?.status !== 'admitted') return known;
  const { index: membersIndex } = members;
  const { incarnation: peerIncarnation } = record;
  assert(membersIndex >= (known?.membersIndex ?? 0), 'a committed voter list must not go back (rule 4)');
  const isSame =
    known?.membersIndex === membersIndex &&
    known.peerIncarnation === peerIncarnation &&
    known.wasLeader === wasLeader;
  return isSame ? known : { membersIndex, peer: other.name, peerIncarnation, wasLeader };
}

/**
 * Returns true if the remembered voter list is still the committed one and no later entry removes this node. If an
 * entry does remove it, the peer may have committed that entry and continued (rule 13).
 */
export function isVoterListCurrent(
  { membersIndex }: JointAuthority,
  { self, committedMembers, members }: VoterLists,
): boolean {
  if (committedMembers.index !== membersIndex) return false;
  if (findVoter(members.members, self)?.witness !== false) return false;
  return members.members.voters.every(({ name }) => findVoter(committedMembers.members, name) !== undefined);
}

/** Returns why this node may not continue alone even if `peer` is confirmed to be off, or undefined if it may. */
export function whyNotAlone(
  joint: JointAuthority | undefined,
  peer: string,
  lists: VoterLists,
): string | undefined {
  if (joint?.peer === peer && isVoterListCurrent(joint, lists)) return undefined;
  return `${peer} may have continued alone after ${lists.self} stopped, and may have newer data`;
}
