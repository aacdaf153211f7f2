/**
 * @holdfast/consensus: an implementation of Raft with pre-vote, CheckQuorum, ReadIndex, leader leases and
 * learners. "Raft thesis" in comments refers to Diego Ongaro, "Consensus: Bridging Theory and Practice" (2014).
 * See README.md.
 */
export { Consensus } from './consensus.ts';

export type {
  Entry,
  Snapshot,
} from './entry.ts';
export { STALLED_AFTER_TIMEOUTS } from './hung-disk.ts';
export type { MembershipChange } from './membership-change.ts';
export type * from './message.ts';
export { isConsensusMessage } from './message-check.ts';
export type { ConsensusOptions } from './options.ts';
export type { ConsensusEvent, Outputs, ReadState } from './outputs.ts';
export {
  bootstrapState,
  emptyState,
  forceRecovery,
  newestMembers,
  type PersistBatch,
  type PersistentState,
} from './persistent-state.ts';
export { mergePledges, type Pledge } from './pledge.ts';
export * from './quorum/quorum.ts';
export * from './quorum/voters.ts';
export type { Refused } from './refusal.ts';
export type { SoleVoterFacts, SoleVoterNeeds } from './sole-voter.ts';
