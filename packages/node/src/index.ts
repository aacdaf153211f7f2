/** @holdfast/node: a complete cluster node, sans-I/O. See README.md. */

export { operationsOf, secretReferenceError } from './api/secret-reference-error.ts';
export type { WitnessResponse } from './authority/tie-state.ts';
export { type StoreReply, type StoreRequest, witnessExchange } from './authority/witness-protocol.ts';
export { ClusterNode } from './cluster-node.ts';
export { ErrorBoundaries } from './error-boundaries.ts';
export * from './first-record.ts';
export { hasBootedSince } from './incarnations/boot-record.ts';

export { OUTDATED_KEY } from './incarnations/rollback-detector.ts';
export * from './io.ts';
export { SPARSE_MESH_LEVEL } from './mesh.ts';
export { decodePeerEnvelope } from './peer-envelope.ts';
export { emptyPolicyAnswer, failedPolicyAnswer, type PolicyAnswer, policyAnswer } from './policy-answer.ts';
export type { ReplicatedCommand } from './replicated/command.ts';
export { forcedRecovery } from './replicated/forced-recovery.ts';
export { nodeAttributeChange } from './replicated/node-attribute-change.ts';
export { STATUS_TOPIC } from './status/status-publisher.ts';
