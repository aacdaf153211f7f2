/** @holdfast/crmsh-pcs: see README.md. */

export { expandAbbreviation } from './crm/abbreviations.ts';
export { type AgentQuery, formatAgentQuery, parseAgentQuery } from './crm/agent-queries.ts';
export { withFlags } from './crm/crm-arguments.ts';
export { DRAFT_COMMANDS, LEVELS, LEVELS_IN_CONFIGURE, ROOT } from './crm/crm-levels.ts';
export { replacementOf } from './crm/crm-replacements.ts';
export { helpTopic } from './crm/help-topic.ts';
export { deleteShadow, shadowFile, shadowNames, writeShadow } from './crm/shadow-cibs.ts';
export { splitLine, unquoteArgument } from './crm/split-line.ts';
export { forceFlags, readCrmOptions, translateCrm } from './crm/translate-crm.ts';
export { translateTool } from './crm/translate-tool.ts';
export { createCibFile } from './pcs/create-cib-file.ts';
export { describeLocalAgents, programOf, useLocalAgents } from './pcs/local-agents.ts';
export {
  type PcsCall,
  type PcsDaemons,
  type PcsEdit,
  type PcsQuery,
  type PcsView,
  parsePcsArguments,
  takeCibFile,
  usageError,
} from './pcs/pcs-arguments.ts';
export { PCS_COMMANDS } from './pcs/pcs-commands.ts';
export { fencingLossWarning } from './pcs/pcs-fencing-loss.ts';
export { mapNodeArguments } from './pcs/pcs-node-arguments.ts';
export { expandTags, primitivesIn } from './pcs/pcs-resource-tree.ts';
export { refuseAffected } from './pcs/refuse-affected.ts';
export { resolveAgent } from './pcs/resolve-agent.ts';
export { translatePcs } from './pcs/translate-pcs.ts';
export { fencingLevelsSection } from './pcs/views/object-views.ts';
