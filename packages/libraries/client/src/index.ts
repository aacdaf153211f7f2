/** @holdfast/client: the typed control API client. See README.md. */

export {
  headlineOf,
  levelOf,
  type Problem,
  type ProblemCode,
  type ProblemLevel,
  problemsOf,
  sentenceOf,
} from '@holdfast/health';
export { type ErrorCode, HoldfastError } from '@holdfast/model';
export type * from '@holdfast/protocol';
export { warningsOf } from '@holdfast/protocol';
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
