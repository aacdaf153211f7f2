/** @holdfast/operations: runs the operations of resources on one node, and keeps their history. See README.md. */

export { currentMeta, withAgentMeta } from './agent-meta.ts';
export type { ArmedWatchdogRecord, WatchdogRequest } from './armed-watchdog-record.ts';
export { declaredFailureIn, declarer } from './declared-failure.ts';
export { isUnrecorded } from './job-result.ts';
export type { MemberFacts } from './member-facts.ts';
export { operationDigests } from './operation-digests.ts';
export { OperationExecutor } from './operation-executor.ts';
export { PersistedNodeState } from './persisted-node-state.ts';
export type { ResourceSlot } from './resource-slot.ts';
export type { ResourceSlots } from './resource-slots.ts';
export { Runner } from './runner.ts';
export type { TransientAttributes } from './transient-attributes.ts';
