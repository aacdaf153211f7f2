/** @holdfast/pacemaker-tools: see README.md. */

export { AGENT_QUESTIONS, PROGRAMS, routeOf, runProgram, STANDALONE } from './all-programs.ts';
export { answerInForm, isXmlAsked } from './answer-form.ts';
export { type Cluster, type ClusterNode, type CommandRequest, lastChangeIn, nodeNumber } from './cluster.ts';
export {
  type CommandAnswer,
  type CommandCall,
  CommandFailure,
  type ConfigurationCopies,
  EXIT,
  HelpAsked,
  PACEMAKER_VERSION,
} from './command-call.ts';
export { isExpired } from './crm-resource/resource-moves.ts';
export { FenceQuestions } from './fencing/fence-questions.ts';
export { nodeFlags, shownAttributes } from './node-view.ts';
export { type GivenOptions, type OptionRule, readLeadingOptions, readOptions } from './read-options.ts';
export { resultXml } from './result-xml.ts';
export { timeText } from './time-text.ts';
