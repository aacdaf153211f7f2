/** @holdfast/pacemaker-tools: see README.md. */

export { AGENT_QUESTIONS, PROGRAMS, routeOf, runProgram, STANDALONE } from './all-programs.ts';
export { isXmlRequested, runWithOutputOptions } from './answer-form.ts';
export { type Cluster, type ClusterNode, type CommandRequest, lastChangeIn, nodeNumber } from './cluster.ts';
export {
  type CommandCall,
  CommandFailure,
  EXIT,
  HelpRequested,
  PACEMAKER_VERSION,
  type ShadowCibStore,
  type ToolResult,
} from './command-call.ts';
export { isExpired } from './crm-resource/resource-moves.ts';
export { FenceQueryRunner } from './fencing/fence-questions.ts';
export { nodeFlags, shownAttributes } from './node-view.ts';
export { type GivenOptions, type OptionRule, readLeadingOptions, readOptions } from './read-options.ts';
export { resultXml } from './result-xml.ts';
export { timeText } from './time-text.ts';
