/** @holdfast/client: the typed control API client. See README.md. */

export {
  countServices,
  describeFailed,
  headlineOf,
  isDrained,
  isUnheard,
  levelOf,
  listed,
  lossOf,
  lossSentence,
  mergeProblems,
  nodeProblems,
  type Problem,
  type ProblemCode,
  type ProblemLevel,
  problemsOf,
  resourceProblems,
  type ServiceCount,
  sentenceOf,
  ticketStateText,
  warningProblem,
} from '@holdfast/health';
export { type ErrorCode, HoldfastError } from '@holdfast/model';
export type * from '@holdfast/protocol';
export {
  DRILL_KINDS,
  fencingFailure,
  IMAGE_PULL_TIMEOUT_MS,
  IMAGE_RUNTIMES,
  lacksMajority,
  leaderlessCauses,
  noLeaderError,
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
export { withAuditWording } from './history/audit-wording.ts';
export { durationText, eventText } from './history/event-text.ts';
export { type Downtime, downtimeOf, INCIDENT_EVENTS, incidentsIn } from './history/incident-history.ts';
export { outageTestOf } from './history/incident-outages.ts';
export {
  type AgentOutput,
  type IncidentTimeline,
  type TimelineLine,
  timelineOf,
} from './history/incident-timeline.ts';
export { isAbout, type Story, type Subject, storiesOf } from './history/stories.ts';
export { type LinkRow, linkRows } from './link-rows.ts';
