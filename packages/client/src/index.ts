/** @holdfast/client: the typed control API client. See README.md. */

export { type ErrorCode, HoldfastError } from '@holdfast/model';
export type * from '@holdfast/protocol';
export {
  DRILL_KINDS,
  IMAGE_PULL_TIMEOUT_MS,
  IMAGE_RUNTIMES,
  lacksMajority,
  readTokenBody,
  reasonsByNode,
  replicasOf,
  reportedId,
  splitJoinToken,
  TOKEN_LIMITS,
  warningsOf,
  withBundlesJoined,
  withBundlesSplit,
} from '@holdfast/protocol';
export type * from './client-options.ts';
export * from './control-client.ts';
export { describeFailed } from './describe-failure.ts';
export { countServices, headlineOf, isUnheard, type ServiceCount } from './headline.ts';
export { withAuditWording } from './history/audit-wording.ts';
export { durationText, eventText } from './history/event-text.ts';
export { type Downtime, downtimeOf, INCIDENT_EVENTS, incidentsIn } from './history/incident-history.ts';
export {
  type AgentOutput,
  type IncidentTimeline,
  type TimelineLine,
  timelineOf,
} from './history/incident-timeline.ts';
export { isAbout, type Story, type Subject, storiesOf } from './history/stories.ts';
export { type LinkRow, linkRows } from './link-rows.ts';
export { listed } from './listed.ts';
export { lossOf, lossSentence } from './loss-sentence.ts';
export type { Problem, ProblemLevel } from './problem.ts';
export {
  isDrained,
  levelOf,
  mergeProblems,
  nodeProblems,
  problemsOf,
  sentenceOf,
  warningProblem,
} from './problems.ts';
export { resourceProblems } from './resource-problems.ts';
export { ticketStateText } from './ticket-text.ts';
