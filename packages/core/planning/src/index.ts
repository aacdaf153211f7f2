/** @holdfast/planning: builds the policy engine's input and adjusts its output. See README.md. */

export type { FenceBans } from './answer/fence-bans.ts';
export {
  emptyPolicyAnswer,
  failedPolicyAnswer,
  type PolicyAnswer,
  policyAnswer,
} from './answer/policy-answer.ts';
export { heldBy } from './engine-input/absent-nodes.ts';
export { assuming, neverJoined } from './engine-input/cluster-view.ts';
export { blockedByFormerNames, renamedClonesOn } from './engine-input/former-names.ts';
export { asAdmitted, ownFenceBans, ownView, partOf } from './engine-input/own-view.ts';
export { activeRetired } from './engine-input/removed-resources.ts';
export { inertPrimitives } from './engine-input/without-unsupported.ts';
export { notBehindFabric } from './fabric-scope.ts';
export { promotesAgain } from './graph/repromotions.ts';
export {
  type AvailableFamily,
  availableFamilies,
  type FloatingService,
  type LocalPlan,
  type LocalSituation,
  planLocally,
} from './local-plans.ts';
export { MigrationHolds } from './migration-holds.ts';
export type { KeptTransition, PlannerView } from './planner-view.ts';
export { Planning, type PlanningSources } from './planning.ts';
export { type LocalInstance, planRestart } from './restart-plan.ts';
export { formatStreak, parseStreak, remainingMs, type Streak, streakAttribute } from './restart-rule.ts';
export {
  type RunningTransitions,
  type TransitionOutcome,
  TransitionSchedule,
} from './schedule/computation-schedule.ts';
export type { DelayedRestarts } from './schedule/delayed-restarts.ts';
export { FailoverPreparation } from './schedule/failover-preparation.ts';
export { mattersForPlacement } from './schedule/placement-attributes.ts';
export { PolicyEngineWarmup } from './schedule/policy-engine-warmup.ts';
export { type PlannedRetry, StartRetries } from './schedule/start-retries.ts';
