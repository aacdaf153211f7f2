/** @holdfast/pacemaker-tools: see README.md. */

export { emptyCib } from './cib/cibadmin.ts';
export {
  ACTION_REFUSALS,
  type Cluster,
  type ClusterNode,
  type CommandRequest,
  lastChangeIn,
  nodeNumber,
} from './cluster.ts';
export {
  type CommandCall,
  CommandFailure,
  EXIT,
  HelpRequested,
  PACEMAKER_VERSION,
  type ShadowCibStore,
  type ToolResult,
} from './command-call.ts';
export { liveIntervalMs } from './crm-mon/crm-mon.ts';
export { localAttributes } from './crm-resource/resource-agent-actions.ts';
export { isExpired } from './crm-resource/resource-moves.ts';
export { FenceQueryRunner } from './fencing/fence-query-runner.ts';
export { currentState } from './last-known-state.ts';
export { nodeFlags, shownAttributes } from './node-view.ts';
export { isXmlRequested, runWithOutputOptions } from './output-options.ts';
export { type GivenOptions, type OptionRule, readLeadingOptions, readOptions } from './read-options.ts';
export { resultXml } from './result-xml.ts';
export { AGENT_QUESTIONS, PROGRAMS, routeOf, runProgram, STANDALONE } from './run-program.ts';
export { timeText } from './time-text.ts';
