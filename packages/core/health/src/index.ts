/** @holdfast/health: the one assessment of a cluster status. See README.md. */

export { commandOf, proseOf } from '@holdfast/protocol';
export { assess, isUnheard, levelOf, type NodeHealth, problemsOf } from './assess.ts';
export { assessDatabase, unmonitoredNodes } from './assess-database.ts';
export { degradedInstances } from './degraded-instances.ts';
export { describeFailed, retryAfter } from './describe-failure.ts';
export { withPlainFencingReasons } from './fencing-reasons.ts';
export { countServices, headlineOf, type ServiceCount } from './headline.ts';
export { isCoveredBy } from './incidents/incident-coverage.ts';
export { type IncidentDelays, IncidentDetector, type Moment } from './incidents/incident-detector.ts';
export * from './incidents/incident-ledger.ts';
export { recoveryOf } from './incidents/incident-recovery.ts';
export { reportsWithoutLeader } from './incidents/leaderless-reporter.ts';
export { listed } from './listed.ts';
export { lossOf, lossSentence } from './loss-sentence.ts';
export { isDrained, nodeProblems } from './node-problems.ts';
export {
  explanationOf,
  mergeProblems,
  type Problem,
  type ProblemCode,
  type ProblemLevel,
  sentenceOf,
  warningProblem,
} from './problem.ts';
export * from './resource-health.ts';
export { afterFailedStarts, isPausedDevice, resourceProblems } from './resource-problems.ts';
export { runbookOf } from './runbooks.ts';
export { isSettled, type SettledScope, whyUnsettled } from './settled.ts';
export { ticketStateText } from './ticket-text.ts';
