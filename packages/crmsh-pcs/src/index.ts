/** @holdfast/crmsh-pcs: see README.md. */

export { type AgentQuery, formatAgentQuery, parseAgentQuery } from './crm/agent-questions.ts';
export { withFlags } from './crm/crm-arguments.ts';
export { DRAFT_COMMANDS, LEVELS, LEVELS_IN_CONFIGURE, ROOT } from './crm/crm-levels.ts';
export { replacementOf } from './crm/crm-replacements.ts';
export { helpTopic } from './crm/help-topic.ts';
export { deleteShadow, shadowFile, shadowNames, writeShadow } from './crm/shadow-copies.ts';
export { splitLine } from './crm/split-line.ts';
export { forceFlags, readCrmOptions, translateCrm } from './crm/translate-crm.ts';
export { translateTool } from './crm/translate-tool.ts';
export { expandAbbreviation } from './crm/whole-word.ts';
export { describeLocalAgents, programOf, useLocalAgents } from './pcs/local-agents.ts';
export { resolveAgent } from './pcs/named-agent.ts';
export { PCS_COMMANDS } from './pcs/pcs-commands.ts';
export { expandTags, primitivesIn } from './pcs/pcs-objects.ts';
export { type PcsCall, type PcsView, parsePcsArguments, usageError } from './pcs/pcs-words.ts';
export { refuseAffected } from './pcs/refuse-affected.ts';
export { translatePcs } from './pcs/translate-pcs.ts';
export { fencingLevelsSection } from './pcs/views/object-views.ts';
