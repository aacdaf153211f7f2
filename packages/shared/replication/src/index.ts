/** @holdfast/replication: the rules and records of replicated data. See README.md. */

export * from './acknowledgement.ts';
export { catchUpProblem } from './catch-up.ts';
export * from './checkpoint-request.ts';
export * from './current-costs.ts';
export * from './data-position.ts';
export * from './database-jobs.ts';
export * from './drbd/drbd-fencing.ts';
export * from './drbd/drbd-output.ts';
export * from './drbd/drbd-resources.ts';
export * from './drbd/drbd-state.ts';
export * from './fitness.ts';
export * from './inspectable-databases.ts';
export { decodeKeyValues, encodeKeyValues } from './key-value-encoding.ts';
export {
  dataLeftBehind,
  disposableKinds,
  type LocalData,
} from './local-data.ts';
export * from './planned-costs.ts';
export * from './promotion-choice.ts';
export * from './read-problem.ts';
export * from './recorded-position.ts';
export * from './rehearsal.ts';
export * from './reinit-request.ts';
export * from './replica-report.ts';
export * from './replica-set.ts';
export type { SetMember } from './replica-set-view.ts';
export * from './replication-record.ts';
export {
  blocksCommits,
  choiceWithoutPrimary,
  isStaleReport,
  replicaProblem,
  safeToLose,
} from './safe-to-lose.ts';
export * from './shared-configuration.ts';
export * from './synchronous-mode.ts';
