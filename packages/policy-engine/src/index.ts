/** @holdfast/policy-engine: computes resource placement and the action graph from configuration and status. */

export { manualActionAttributes } from './attributes-by-hand.ts';
export { computeTransition } from './compute-transition.ts';
export { endingTimeoutMs } from './ending-timeout.ts';
export { awaitedTickets } from './explain/awaited-tickets.ts';
export { formatExplanation } from './explain/explanation-text.ts';
export { describeFailure, FAILURE_SOURCES } from './explain/failure-text.ts';
export { describeBlockedStart, startBlockedBy } from './explain/held-back.ts';
export { type InstanceState, isPromotable, shownRole, type TicketNeed } from './explain/instance-state.ts';
export type { NodeModes } from './explain/node-standing.ts';
export { summarizeResource } from './explain/resource-summary.ts';
export { describeSource } from './explain/source-text.ts';
export { FencingWaits } from './graph/fencing-waits.ts';
export { type ClusterReading, readCluster } from './read-cluster.ts';
export * from './result.ts';
export * from './rules/index.ts';
export * from './state/index.ts';
export { actionDigest } from './steps/digests.ts';
export { failCount } from './steps/fail-counts.ts';
export { isParameter, parameterDigest } from './steps/parameter-digest.ts';
export { unpackCluster } from './unpack/cluster.ts';
export { configuresUnfencing } from './unpack/unfencing-configured.ts';
