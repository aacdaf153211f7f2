/** @holdfast/formats: parsing, printing and editing of CIB XML, crm syntax and agent metadata. See README.md. */
export {
  explainAgentFailure,
  type MetadataFailure,
  metadataFailure,
} from './agent-metadata/agent-failure.ts';
export * from './agent-metadata/agent-metadata.ts';
export { checkAgents } from './agent-metadata/check-agents.ts';
export {
  type DescribedAgent,
  type KnownAgents,
  knownAgents,
  privateParameterNames,
  unreadableAgentWarning,
} from './agent-metadata/known-agent.ts';
export {
  baseEnvironment,
  ocfEnvironment,
} from './agent-metadata/ocf-environment.ts';
export { type AgentMetadataResult, parseAgentMetadata } from './agent-metadata/parse-agent-metadata.ts';
export { pidFileOf } from './agent-metadata/pid-file.ts';
export { suggestAgent } from './agent-metadata/suggest-name.ts';
export { type UniqueGroup, uniqueGroupsOf, uniqueKeyOf } from './agent-metadata/unique-parameters.ts';
export { declaredConfiguration } from './apply/declared-configuration.ts';
export { withProtectionOf } from './apply/operational-state.ts';
export { type CibWarning, childOf } from './cib-xml/element-reader.ts';
export { formatCib, formatEntity } from './cib-xml/format-cib.ts';
export { escapeAttribute, escapeText, formatXml, type XmlOutput, xml } from './cib-xml/format-xml.ts';
export { parseCib } from './cib-xml/parse-cib.ts';
export { readEntities } from './cib-xml/read-entity.ts';
export { dashedOptionName, MOVED_OPTIONS } from './cib-xml/upgrade/upgrade-legacy-options.ts';
export { readXml, type XmlElement } from './cib-xml/xml-element.ts';
export type { XmlEvents } from './cib-xml/xml-scanner.ts';
export { canonicalStatement } from './crm-syntax/canonical-statement.ts';
export {
  parseStatement,
  parseStatements,
  STATEMENT_KEYWORDS,
} from './crm-syntax/parse-statements.ts';
export {
  printConfiguration,
  printObject,
  showObjects,
} from './crm-syntax/print-configuration.ts';
export { nameMatcher, printStatement } from './crm-syntax/print-statement.ts';
export { assignment, assignments, quote } from './crm-syntax/print-values.ts';
export * from './crm-syntax/statement.ts';
export { type AdvisedAction, adviseOperations } from './edit/advise-operations.ts';
export { addWeakBond, shareTemplate } from './edit/assist-commands.ts';
export { configurationOf } from './edit/build-configuration.ts';
export { loadUpdate, preserveRuntimeRecords } from './edit/bulk-edits.ts';
export { setClusterMaintenance } from './edit/cluster-maintenance.ts';
export { commitEdit, containsChange, type EditTarget } from './edit/commit-edit.ts';
export { ConfigurationDraft } from './edit/configuration-draft.ts';
export { resourcesOf } from './edit/constraint-resources.ts';
export { findInBlocks, findPair, type PairIds, setInBlocks } from './edit/edit-attributes.ts';
export { modifyGroup } from './edit/modify-group.ts';
export { noSuchObject } from './edit/no-such-object.ts';
export { hasFullHostNames, withNodeNames } from './edit/node-names.ts';
export type { ResourceSection } from './edit/resource-blocks.ts';
export * from './edit/resource-commands.ts';
export { selectObjects } from './edit/select-objects.ts';
export { setMetaValue, setPromotion } from './edit/set-meta-value.ts';
export { setObjectValue } from './edit/set-object-value.ts';
export { clearTimedStop, stopUntil } from './edit/timed-stop.ts';
export * from './edit/trace-operations.ts';
export { formatActionGraph } from './graph/format-action-graph.ts';
export { decodeText } from './text/decode-text.ts';
export { locateError, type SourceText, withLines } from './text/locate-errors.ts';
export { isXml, readConfiguration, readStatements } from './text/read-text.ts';
