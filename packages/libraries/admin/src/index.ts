/** @holdfast/admin: see README.md. */

export { type AgentFindings, agentFindings } from './check/agent-findings.ts';
export { type CheckOptions, type CheckSource, checkChange } from './check/check-change.ts';
export { checkCosts } from './check/check-costs.ts';
export { redundancyWarnings } from './check/redundancy-warnings.ts';
export { describeUnitRisks } from './check/unit-risks.ts';
export {
  awaitReports,
  planBetween,
  planChange,
  previewChange,
  readState,
} from './configuration/change-preview.ts';
export { ConfigurationFiles } from './configuration/configuration-files.ts';
export { expiryOf, LIFETIME_FLAGS } from './configuration/constraint-lifetime.ts';
export {
  type CommitOptions,
  commitDraft,
  type EditResult,
  editConfiguration,
  fetchConfiguration,
  pullImagesFor,
} from './configuration/edit-configuration.ts';
export { type EditedText, editText } from './configuration/edit-text.ts';
export { endedMaintenance } from './configuration/ended-maintenance.ts';
export { isUnconfigured, writeInitialDefaults } from './configuration/initial-defaults.ts';
export {
  adviceOf,
  advisedActions,
  describeAgent,
  installedAgents,
  seconds,
} from './configuration/installed-agents.ts';
export { lastInstanceWarnings } from './configuration/last-instance-warnings.ts';
export { optionOrDefault } from './configuration/option-defaults.ts';
export { primitivesIn } from './configuration/primitives-in.ts';
export {
  readFileBytes,
  readInput,
  readSecretInput,
  readStandardInput,
  readTextFile,
} from './configuration/read-input.ts';
export { type Destination, refuseImpossibleMove } from './configuration/refuse-impossible-move.ts';
export { secretParameters } from './configuration/secret-parameters.ts';
export { selectedIds, showConfiguration, showXml } from './configuration/show-configuration.ts';
export {
  afterShutdown,
  withEverythingStopped,
  withoutFailures,
  withoutLocks,
  withoutNode,
} from './configuration/simulated-states.ts';
export { statementText } from './configuration/statement-text.ts';
export { takeFlags } from './configuration/take-flags.ts';
export { TemporaryStop } from './configuration/temporary-stop.ts';
export { clusterTimeMs } from './configuration/timed-edit.ts';
export { planBackups, presentBackups, setUpBackups, takeBackup } from './database/backups.ts';
export { acceptance } from './database/change-costs.ts';
export {
  changeShared,
  pendingSettings,
  repairSettings,
  requireShared,
  sharingProblem,
} from './database/change-shared.ts';
export { checkDatabase, type DatabaseCheck, formatDatabaseCheck } from './database/check-database.ts';
export { createDatabase } from './database/create-database.ts';
export { DatabaseProcedure } from './database/database-procedure.ts';
export { readCluster } from './database/database-state.ts';
export { displayedDatabases } from './database/displayed-databases.ts';
export { type DatabaseLine, describeDatabase, formatDatabase } from './database/format-database-status.ts';
export { applyUpgrade, finishUpgrade, isUpgradeUnderWay, planUpgrade } from './database/major-upgrade.ts';
export { planMinorUpgrade, runMinorUpgrade } from './database/minor-upgrade.ts';
export { poolerInstructions } from './database/pooler-instructions.ts';
export {
  type DatabaseView,
  databaseAsJson,
  parametersOf,
  postgresResources,
  readDatabases,
  valueIn,
} from './database/read-databases.ts';
export {
  deleteDatabase,
  finishRemoval,
  planRemoval,
  type RemovedDatabase,
  unfinishedRemovals,
} from './database/remove-database.ts';
export { reinitReplica } from './database/restart-instance.ts';
export {
  applyRestore,
  finishRestore,
  prepareRestore,
} from './database/restore-database.ts';
export {
  describeStep,
  planRestart,
  type RestartStep,
  runRollingRestart,
} from './database/rolling-restart.ts';
export {
  type Credentials,
  checkNodes,
  connectionString,
  generatePassword,
  handOutLogin,
} from './database/setup-steps.ts';
export { requireSwitchover, switchOver, switchoverCosts } from './database/switchover.ts';
export {
  clearDirectory,
  type DevClusterRecord,
  type DevNode,
  type DevRecord,
  defaultDevDirectory,
  devDirectory,
  findMember,
  isSupervised,
  layOutNodes,
  readDevRecord,
  refuseSecondCluster,
  writeDevRecord,
  writeNodeConfiguration,
} from './dev-cluster/dev-layout.ts';
export { listMarkedProcesses, processStartTime, signalProcess } from './dev-cluster/marked-processes.ts';
export { escapeForTerminal } from './escape-for-terminal.ts';
export {
  collectValues,
  machinesText,
  type Prompt,
  readMachines,
  supportsNodeCount,
} from './example/collect-values.ts';
export { exampleDirectory, exampleNames, loadExample } from './example/example-files.ts';
export { type ExampleValues, fillExample } from './example/fill-example.ts';
export {
  refuseAddressConflict,
  requireBase,
  requireMembers,
  restrictToNodes,
} from './example/place-in-cluster.ts';
export { type Example, readExample } from './example/read-example.ts';
export { TerminalPrompter } from './example/terminal-prompter.ts';
export { restrictStandardOutput, writePrivateFile } from './file/private-output.ts';
export { configurationDifference } from './history/configuration-difference.ts';
export {
  fetchMembership,
  fetchVersion,
  fetchVersions,
  type Version,
} from './history/configuration-versions.ts';
export { refuseReplacedSecrets } from './history/earlier-secrets.ts';
export { type FetchedHistory, fetchHistory, findStory } from './history/fetch-history.ts';
export {
  type FetchedIncidents,
  fetchIncidents,
  fetchPostMortem,
  type PostMortem,
} from './history/fetch-incidents.ts';
export { historyLines, storyDetails } from './history/format-history.ts';
export { incidentListLines, postMortemLines } from './history/format-incidents.ts';
export { fetchHistoricalState } from './history/historical-state.ts';
export { withSecretsOf } from './history/present-secrets.ts';
export { dayBefore, readTime, timeText } from './history/read-time.ts';
export { statusDifference } from './history/status-difference.ts';
export { stopRemarksSince } from './history/stop-remarks.ts';
export { auditText } from './history/stories/audit-wording.ts';
export { eventText } from './history/stories/event-text.ts';
export {
  downtimeOf,
  INCIDENT_EVENTS,
  incidentsIn,
} from './history/stories/incident-history.ts';
export { timelineOf } from './history/stories/incident-timeline.ts';
export { isAbout, type Story, storiesOf } from './history/stories/stories.ts';
export { collectSupportBundle } from './history/support-bundle.ts';
export { type DurationLimits, readDuration } from './read-duration.ts';
export { DisplayReader } from './reading/display-reader.ts';
export { describeStaleness, type Staleness, stalenessOf } from './reading/staleness.ts';
export { readSimulationInput } from './simulation/read-input.ts';
export type { ProposedChange, SimulationRequest } from './simulation/simulation-request.ts';
export { spawnDashboard } from './spawn-dashboard.ts';
export { formatConfiguredNodes } from './status/configured-nodes.ts';
export { explainPlacement, explainWithoutLeader } from './status/explain-placement.ts';
export { formatPool, type PoolView, readPools } from './status/format-pool.ts';
export { formatResources } from './status/format-resources.ts';
export { describeLongestFailover, formatNodes } from './status/format-status.ts';
export { type LinkRow, linkRows } from './status/link-rows.ts';
export { liveScores } from './status/live-scores.ts';
export { heldGuestOf, MigrationWatch } from './status/migration-watch.ts';
export { CHECK_EXIT, checkExit } from './status/one-line-status.ts';
export {
  drillNodeOf,
  explainState,
  instancesOf,
  isFullyRunning,
  isPromoted,
  isRunning,
  isStopped,
  knownNodeName,
  mayStartAgain,
  mayStillRun,
  nodesOf,
  reportsOf,
  requireKnownNode,
  unconfirmedNodesOf,
} from './status/resource-state.ts';
export { type StatusView, showStatus } from './status/show-status.ts';
export { paint, wantsColour } from './status/terminal-colours.ts';
export { readCondition } from './status/wait-condition.ts';
export { waitForGuests } from './status/wait-for-guests.ts';
export { type Goal, waitForOutcome } from './status/wait-for-outcome.ts';
export { waitForStatus } from './status/wait-for-status.ts';
export { isTicketReleased, releasedResources, waitForTicketRelease } from './status/wait-for-ticket.ts';
export { checkCanEmpty, obstacleTo, unfencedNode } from './status/wait-obstacle.ts';
export { waitUntilStable } from './status/wait-until-stable.ts';
export { wrapText } from './status/wrap-text.ts';
