/** @holdfast/node: a complete cluster node, sans-I/O. See README.md. */

export type { ReplicatedCommand, WitnessResponse } from '@holdfast/cluster-state';
export { nodeAttributeChange } from '@holdfast/cluster-state';
export { emptyPolicyAnswer, failedPolicyAnswer, type PolicyAnswer, policyAnswer } from '@holdfast/planning';
export { STATUS_TOPIC } from '@holdfast/status';
export { operationsOf, secretReferenceError } from './api/secret-reference-error.ts';
export { type StoreReply, type StoreRequest, witnessExchange } from './authority/witness-protocol.ts';
export { ClusterNode } from './cluster-node.ts';
export { ErrorBoundaries } from './error-boundaries.ts';
export * from './first-record.ts';
export { hasBootedSince } from './incarnations/boot-record.ts';
export { OUTDATED_KEY } from './incarnations/rollback-detector.ts';
export * from './io.ts';
export { SPARSE_MESH_LEVEL } from './mesh.ts';
export { decodePeerEnvelope } from './peer-envelope.ts';
export { forcedRecovery } from './replicated/forced-recovery.ts';
