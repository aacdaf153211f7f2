/** @holdfast/policy-engine: computes resource placement and the action graph from configuration and status. */

export { computeTransition } from './compute-transition.ts';
export { awaitedResources, awaitedTickets } from './explain/awaited-tickets.ts';
export { describeBlockedStart, startBlockedBy } from './explain/blocked-start.ts';
export { delayedStarts } from './explain/delayed-starts.ts';
export { nodeProblem } from './explain/explain.ts';
export { formatExplanation } from './explain/explanation-text.ts';
export { describeFailure, FAILURE_SOURCES } from './explain/failure-text.ts';
export { type InstanceState, isPromotable, shownRole, type TicketNeed } from './explain/instance-state.ts';
export { keptInPlace } from './explain/kept-in-place.ts';
export type { NodeModes } from './explain/node-modes.ts';
export { summarizeResource } from './explain/resource-summary.ts';
export { describeBans, describeSource } from './explain/score-source-text.ts';
export { manualActionAttributes } from './forced-action-parameters.ts';
export { FencingWaits } from './graph/fencing-waits.ts';
export { crashLoopAttribute, SAME_OUTAGE_SECONDS } from './node-criteria/crash-loop-bans.ts';
export { UNREADY_SOURCE } from './node-criteria/readiness-bans.ts';
export { type Ban, type ClusterReading, readBans, readCluster } from './read-cluster.ts';
export { type Prerequisite, readStartRules, type StartRules } from './read-start-rules.ts';
export * from './result.ts';
export { isProvisional } from './review/provisional-plan.ts';
export * from './state/index.ts';
export { actionDigest } from './steps/digests.ts';
export { failCount } from './steps/fail-counts.ts';
export { isParameter, parameterDigest } from './steps/parameter-digest.ts';
export { endingTimeout } from './stop-or-demote-timeout.ts';
export { unpackCluster } from './unpack/cluster.ts';
