/** @holdfast/model: the data model of a cluster. See README.md. */

export * from './change/affects-placement.ts';
export * from './change/apply-change.ts';
export * from './change/configuration-change.ts';
export * from './change/diff-configurations.ts';
export * from './change/entity.ts';
export * from './change/harmful-deletions.ts';
export {
  configurationLists,
  listFromJsonChunks,
  listToJsonChunks,
} from './change/list-json-chunks.ts';
export * from './change/overlay-map.ts';
export { prepareChange } from './change/prepare-change.ts';
export { parseInSlices, readConfigurationInSlices } from './change/read-in-slices.ts';
export * from './change/revisioned-configuration.ts';
export { OPERATIONS_PER_SLICE, runToCompletion } from './change/slices.ts';
export { StreamableConfiguration } from './change/streamable-configuration.ts';
export {
  type WithdrawnService,
  withdrawnAvailability,
  withdrawnServices,
} from './change/withdrawn-availability.ts';
export {
  ADDRESS_AGENTS,
  addressParameters,
  isOwnAddressAgent,
  virtualIpsOf,
} from './configuration/address-agents.ts';
export * from './configuration/alerts.ts';
export * from './configuration/attributes.ts';
export {
  CLUSTER_OPTIONS,
  currentOptionName,
  OPTION_DEFAULTS,
  type OptionName,
  optionValue,
  RENAMED_OPTIONS,
  WATCHDOG_KINDS,
  type WatchdogKind,
} from './configuration/cluster-options.ts';
export * from './configuration/configuration.ts';
export {
  BUNDLE_PART_SUFFIX,
  bundleOfPart,
  ConfigurationFacts,
  type Definition,
  ownershipSubject,
  promotedOwnership,
} from './configuration/configuration-facts.ts';
export * from './configuration/constraint.ts';
export * from './configuration/database-records.ts';
export * from './configuration/default-monitors.ts';
export { DRILL_CALENDAR_PREFIX, DRILLS_SET, RUNNING_DRILL } from './configuration/drill-property-set.ts';
export {
  fencesOnFailure,
  GUARANTEE,
  GUARANTEES,
  type Guarantee,
  namedExclusive,
  operationsThatFence,
} from './configuration/guarantee.ts';
export {
  GUARD_LEVEL,
  GUARDED_CLASSES,
  type GuardedResource,
  guardedResources,
  unitName,
  unitOfScript,
} from './configuration/guarded-units.ts';
export * from './configuration/maintenance-timers.ts';
export * from './configuration/mount-sharing.ts';
export { FAILOVER_ALTERNATIVES, REMOTE_ALTERNATIVE } from './configuration/no-effect.ts';
export { primitivesOf, resourceParts } from './configuration/primitives-of.ts';
export {
  isMark,
  NODE_SWITCHES,
  type RecordPlace,
  recordMarks,
  withMarks,
} from './configuration/record-marks.ts';
export { CACHE_ONLY, isRedisAgent, isShellTrue } from './configuration/redis.ts';
export { removalMarkerId, removedPrimitives } from './configuration/removal-marker.ts';
export * from './configuration/resolution.ts';
export { metaValues, ResolvedResources, resourceValues } from './configuration/resolved-resources.ts';
export * from './configuration/resource.ts';
export * from './configuration/rule.ts';
export * from './configuration/runtime-records.ts';
export { inWrittenOrder, writtenOrder } from './configuration/section-order.ts';
export {
  parseSkippedEntries,
  SKIPPED_ENTRIES_META,
  type SkippedEntries,
  skippedEntriesMeta,
  skippedEntriesOption,
  skippedEntriesText,
} from './configuration/skipped-entries.ts';
export { isStorage } from './configuration/stateful-agents.ts';
export * from './configuration/timer-records.ts';
export {
  type BlockById,
  plainValue,
  resourceBlocks,
  unconditionalBlocks,
} from './configuration/unconditional-blocks.ts';
export { type EndingTimeout, TIMEOUT_LIMIT, withUnitStopTimeout } from './configuration/unit-stop-timeout.ts';
export * from './errors/catalogue.ts';
export * from './errors/catalogue-entry.ts';
export * from './errors/holdfast-error.ts';
export * from './graph/action-graph.ts';
export { changeFromJson, changeToJson } from './json/change-codec.ts';
export * as codec from './json/codec.ts';
export { configurationToJson } from './json/configuration-codec.ts';
export * from './limits.ts';
export { expandSubmatches } from './rules/attribute-expression.ts';
export { calendarFromEpoch, formatDateText, formatUtc } from './rules/calendar.ts';
export { addDuration, type CalendarDuration, parseCalendarDuration } from './rules/calendar-duration.ts';
export { compareVersions } from './rules/compare-values.ts';
export { datePosition } from './rules/date-expression.ts';
export { evaluateBlocks } from './rules/evaluate-blocks.ts';
export { evaluateRule } from './rules/evaluate-rule.ts';
export { parseTime, writtenOffset } from './rules/parse-time.ts';
export { ReferenceIndex } from './rules/reference-index.ts';
export type { EvaluationContext, RuleContext, RuleTime } from './rules/rule-context.ts';
export * from './status/change-ticket.ts';
export * from './status/cib-header.ts';
export * from './status/cluster-information.ts';
export * from './status/cluster-status.ts';
export * from './status/operation-record.ts';
export * from './status/poison-pill.ts';
export * from './status/restrictions.ts';
export * from './status/secret-digests.ts';
export * from './status/ticket-lapse.ts';
export { checkEntity } from './validate/check-entity.ts';
export { PCMK_PARAMETERS } from './validate/device-parameters.ts';
export { factsOf } from './validate/entity-facts.ts';
export { admissionOf } from './validate/exclusions.ts';
export {
  findGuaranteeErrors,
  isMandatoryDependency,
  mentionsGuarantee,
} from './validate/find-guarantee-errors.ts';
export { findIneffectiveSettings, ignoredRuleWarning } from './validate/find-ineffective-settings.ts';
export { findLongValues } from './validate/find-long-values.ts';
export { findProposalErrors } from './validate/find-proposal-errors.ts';
export { replicatedRedisIds } from './validate/find-redis-risks.ts';
export { findSharedAddresses } from './validate/find-shared-addresses.ts';
export {
  DATA_AGENT_TYPES,
  dataDirectoriesOf,
  dataParameterOf,
  findSharedData,
} from './validate/find-shared-data.ts';
export { FILESYSTEM_AGENT_TYPES, findSharedDisks, hasFilesystems } from './validate/find-shared-disks.ts';
export type { Finding } from './validate/finding.ts';
export { BUILT_IN_ALERTS, OPERATION_META, RESOURCE_META } from './validate/known-names.ts';
export { agentsIn, namedAgents } from './validate/named-agents.ts';
export * from './validate/secret-uses.ts';
export { noEffectWarning, SETTINGS, type SettingKind } from './validate/settings.ts';
export * from './validate/unsupported.ts';
export { validateConfiguration } from './validate/validate-configuration.ts';
export { valueProblem } from './validate/value-syntax.ts';
export * from './values/address-list.ts';
export * from './values/agent-name.ts';
export * from './values/boolean.ts';
export * from './values/duration.ts';
export * from './values/instance-id.ts';
export * from './values/instance-role.ts';
export * from './values/ip-address.ts';
export * from './values/key-identifier.ts';
export * from './values/masked-values.ts';
export * from './values/node-attribute.ts';
export * from './values/node-name.ts';
export * from './values/objects-in.ts';
export * from './values/ocf-code.ts';
export * from './values/operation-status.ts';
export * from './values/score.ts';
export * from './values/secret-names.ts';
export * from './values/secret-references.ts';
export * from './values/secret-values.ts';
export { DEFAULT_TRACE_DIRECTORY } from './values/trace-directory.ts';
