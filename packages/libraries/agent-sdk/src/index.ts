/** @holdfast/agent-sdk: the public API for writing resource agents and fence agents. See README.md. */
export {
  type PoolServerState,
  type PoolState,
  poolStateFromText,
  poolStateName,
  poolStateToText,
} from '@holdfast/pool';
export { pathExists, unlessAbsent } from './absence.ts';
export { AgentContext, type CommandOptions } from './agent-context.ts';
export { Claim, type ClaimOwner } from './claim.ts';
export { type ActionTimes, type Agent, type AgentState, defineAgent } from './define-agent.ts';
export { defineFenceAgent, type FenceAgent, type FenceContext } from './define-fence-agent.ts';
export { type ActionOptions, executeAction } from './execute-action.ts';
export { executeFenceAction, type FenceActionResult, runFenceAgent } from './execute-fence-action.ts';
export * from './exit-code.ts';
export { fenceMetadataXml, metadataXml } from './metadata-xml.ts';
export type { Parameter, ParameterOptions, Parameters, ParameterValues } from './parameter.ts';
export * as parameter from './parameter.ts';
export { type Identity, identityOfUser } from './process/identity.ts';
export { findByEnvironment, findProcess, type HostProcess, listProcesses } from './process/list-processes.ts';
export type { CommandResult } from './process/run-command.ts';
export { type BackgroundCommand, SupervisedProcess } from './process/supervised-process.ts';
export { ReplicationBoard } from './replication/replication-board.ts';
export * as replication from './replication/rules.ts';
export { runAgent } from './run-agent.ts';
export { type TestAgentOptions, type TestStep, testAgent } from './test-agent.ts';
