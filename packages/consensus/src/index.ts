/**
 * @holdfast/consensus: an implementation of Raft with pre-vote, CheckQuorum, ReadIndex, leader leases, learners and
 * weighted votes. "Raft thesis" in comments refers to Diego Ongaro, "Consensus: Bridging Theory and Practice" (2014).
 * See README.md.
 */
export { Consensus, type Proposal } from './consensus.ts';
export type { MemberProgress } from './consensus-view.ts';
export {
  type CommandEntry,
  type Entry,
  type MembersChangeNote,
  type NoopEntry,
  type Snapshot,
  smallEntryBytes,
  type VotersEntry,
  type VotersPayload,
} from './entry.ts';
export type { MembershipChange, Proposed } from './membership-change.ts';
export type * from './message.ts';
export { isConsensusMessage } from './message-check.ts';
export type { ConsensusOptions } from './options.ts';
export type { ConsensusEvent, Outputs, ReadState, Role } from './outputs.ts';
export {
  bootstrapState,
  emptyState,
  type ForcedRecovery,
  forceRecovery,
  newestMembers,
  type PersistBatch,
  type PersistentState,
} from './persistent-state.ts';
export { mergePledges, type Pledge } from './pledge.ts';
export * from './quorum/quorum.ts';
export * from './quorum/voters.ts';
export type { RefusalReason, Refused } from './refusal.ts';
export type { SoleVoterFacts, SoleVoterNeeds, SoleVoterStarted } from './sole-voter.ts';
