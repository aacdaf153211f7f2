/** @holdfast/crmsh-pcs: see README.md. */

export { type AgentQuestion, agentQuestion, answerInShort } from './crm/agent-questions.ts';
export { withFlags } from './crm/crm-arguments.ts';
export { LEVELS, LEVELS_IN_CONFIGURE, OF_THE_DRAFT, ROOT } from './crm/crm-levels.ts';
export { replacementOf } from './crm/crm-replacements.ts';
export { helpTopic } from './crm/help-topic.ts';
export { deleteShadow, shadowFile, shadowNames, writeShadow } from './crm/shadow-copies.ts';
export { splitLine } from './crm/split-line.ts';
export { forceFlags, readCrmOptions, translateCrm } from './crm/translate-crm.ts';
export { translateTool } from './crm/translate-tool.ts';
export { wholeWord } from './crm/whole-word.ts';
export { describeLocalAgents, programOf, tellLocalAgents } from './pcs/local-agents.ts';
export { namedAgent } from './pcs/named-agent.ts';
export { PCS_COMMANDS } from './pcs/pcs-commands.ts';
export { primitivesIn, withoutTags } from './pcs/pcs-objects.ts';
export { misused, type PcsCall, type PcsView, readPcsWords } from './pcs/pcs-words.ts';
export { refuseAffected } from './pcs/refuse-affected.ts';
export { translatePcs } from './pcs/translate-pcs.ts';
export { levelsBelow } from './pcs/views/object-views.ts';
