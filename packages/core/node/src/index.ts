/** @holdfast/node: a complete cluster node, sans-I/O. See README.md. */

export type { WitnessResponse } from '@holdfast/cluster-state';
export { nodeAttributeChange } from '@holdfast/cluster-state';
export { declarer } from '@holdfast/operations';
export { emptyPolicyAnswer, failedPolicyAnswer, type PolicyAnswer, policyAnswer } from '@holdfast/planning';
export { STATUS_TOPIC } from '@holdfast/status';
export { type StoreReply, type StoreRequest, witnessExchange } from './authority/witness-protocol.ts';
export { ClusterNode } from './cluster-node.ts';
export { ErrorBoundaries } from './error-boundaries.ts';
export * from './first-record.ts';
export { hasBootedSince } from './incarnations/boot-record.ts';
export { OUTDATED_KEY } from './incarnations/rollback-detector.ts';
export * from './io.ts';
export type { DrainSources, Respond } from './leader/drains.ts';
export type { Leadership } from './leader/leadership.ts';
export { unlockCommands } from './leader/nodes/shutdown-locks.ts';
export { demotionProblem } from './leader/nodes/voter-reconciler.ts';
export {
  clearFailures,
  historyIdsOf,
  isKnownResource,
  orderReprobe,
} from './leader/transitions/resource-cleanup.ts';
export { type NodeContext, readOnly } from './node-context.ts';
export { decodePeerEnvelope } from './peer-envelope.ts';
export { type Authorship, authorshipOf, recordRequest } from './replicated/authorship.ts';
export { forcedRecovery } from './replicated/forced-recovery.ts';
export type { ClientRequests, LocalRequestParts, RequestHandlers } from './request-handlers.ts';
export { toleranceOf } from './timing.ts';
