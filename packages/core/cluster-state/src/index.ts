/** @holdfast/cluster-state: the replicated state, the nodes' reports, and read-only views of a node. See README.md. */

export { utcOffsetOf } from './local-time.ts';
export { hasExited, isFollowing, isGone, isPresent, isReachable, isVotePresent } from './peers.ts';
export type { ReadOnlyLeader } from './read-only-leader.ts';
export type { Log, NodeClock, OwnRecords, ReadOnlyNode } from './read-only-node.ts';
export { orInternalError, refusal } from './refusal.ts';
export { ApplyQueue, AT_ONCE_CHARS, type PreparedChange } from './replicated/apply-queue.ts';
export { type Claim, claimReport, isOwner, MAX_CLAIMS } from './replicated/claims.ts';
export { nodesWithOtherTiming } from './replicated/cluster-timing.ts';
export { commandText } from './replicated/command-text.ts';
export { awaitedForMigration, FLOOR_LEVEL, isBelowFloor } from './replicated/floor.ts';
export { MaintenanceScope } from './replicated/maintenance-scope.ts';
export { nodeAttributeChange } from './replicated/node-attribute-change.ts';
export {
  awaitsReset,
  commonFeatureLevel,
  type FencingConfirmation,
  isAbsent,
  isMerelyExpired,
  mayBeReplaced,
  type NodeRecord,
} from './replicated/node-record.ts';
export {
  objectStoreErrorOf,
  REACHED,
  reachesObjectStore,
  STORE_ATTRIBUTE,
} from './replicated/object-store-reports.ts';
export {
  blocksUnprobed,
  instanceLimit,
  isLimited,
  omittedFromRecords,
  possiblyActiveOn,
  type RecordedState,
  unconfirmedNodes,
  unprobedOn,
} from './replicated/possibly-active.ts';
export { attributeChanges, type OwnAttributes } from './replicated/replicated-attributes.ts';
export { ReplicatedState } from './replicated/replicated-state.ts';
export {
  idsOf,
  mayBeRenamedTo,
  namesIn,
  type Retired,
  type Retirement,
  wasPeer,
} from './replicated/retirement.ts';
export {
  definitionsOf,
  enabledDefinitions,
  mayBeOneService,
  serviceKeys,
  strongKeys,
  withAgentOf,
} from './replicated/service-identity.ts';
export { isLockable, shutdownLocks } from './replicated/shutdown-locks.ts';
export { type ReadSnapshot, readSnapshot } from './replicated/snapshot-data.ts';
export { MAX_STAGED_TOGETHER_CHARS } from './replicated/staged-changes.ts';
export { UNPROBED_LEVEL } from './replicated/unprobed-resources.ts';
export {
  asStopped,
  isBrokenAgentRecord,
  isFailedMigration,
  isFailedProbe,
  isKnownPromoted,
  isNotInstalled,
  MIGRATION_CHECK,
  migrationCheckOf,
  newestRecord,
  provesStopped,
} from './reports/history-records.ts';
export {
  hasArrived,
  isFoundActive,
  isInterrupted,
  openMigrations,
  sentByLostNodes,
  withFailedMigration,
} from './reports/interrupted-migrations.ts';
export {
  asHandedOver,
  endsWithProbe,
  hasLeft,
  type MigrationProgress,
  migrateToOf,
  predatesMigration,
  progressOf,
  withoutFailedMigration,
  withoutTimes,
} from './reports/migration-progress.ts';
export { asNeverRan, neverRan, unusableAgentFailure, whyUnusable } from './reports/never-ran.ts';
export { assessOwnership, hasRecord } from './reports/ownership-evidence.ts';
export { type ReportedState, ReportRegistry } from './reports/report-registry.ts';
export { isInRole, usesTicket } from './reports/ticket-use.ts';
export { readTransitionKey, transitionKey } from './reports/transition-key.ts';
export { backlogOf, isCutOff, stalledAtMs, stallOf, storesNothing } from './stalls.ts';
export type { QuorumLossAction, TieProblem, TieState, WitnessResponse } from './tie-state.ts';
export { soonestMs, type TimedPart } from './timed-part.ts';
export { campaignRank, ELECTION_DETECTIONS, witnessHasVeto } from './votes.ts';
