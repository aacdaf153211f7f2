/** @holdfast/executor: runs resource agents and fence agents as processes of this host. See README.md. */

export { AgentLocator } from './agents/agent-locator.ts';
export { HostLinks, LINK_QUERY } from './agents/host-links.ts';
export { missingAgents } from './agents/missing-agents.ts';
export { isInUse } from './agents/run-folder.ts';
export { localSbdProblem } from './fencing/local-sbd.ts';
export { createHostExecutor, type HostExecutor, type HostExecutorOptions } from './host-executor.ts';
export { staleRedisRecords } from './redis/redis-records.ts';
export { readRedisSettings } from './redis/redis-settings.ts';
export { readSecret } from './secrets/read-secret.ts';
export { resolveSecrets } from './secrets/resolve-secrets.ts';
export { raisePriority, restorePriority, useRealTimeScheduling } from './spawner/cpu-priority.ts';
export { dropOomProtection } from './spawner/oom-protection.ts';
export { configurationTestOf, environmentOf, hasKnownServer } from './systemd/configuration-tests.ts';
export { processesOf } from './systemd/control-group.ts';
export { busyService, takeDueReload } from './systemd/daemon-reload.ts';
export { hasLoadedDropIn } from './systemd/drop-in.ts';
export { runningSystemctl, showUnits } from './systemd/known-units.ts';
export { isPackageManagerRunning } from './systemd/package-manager.ts';
export { asUserOf } from './systemd/unit-checks.ts';
export { GUARD_FILE, guardedNames, UnitGuards } from './systemd/unit-guard.ts';
export { guardedAgentOf, unitOf } from './systemd/unit-name.ts';
export {
  commandsOf,
  createdDirectories,
  environmentFilesOf,
  hasOwnRoot,
  type NeededFile,
  neededFiles,
  serverCommandOf,
} from './systemd/unit-needs.ts';
export { UnitPermits } from './systemd/unit-permits.ts';
export { isDown, type SystemctlQuery, type UnitProperties, unitsIn } from './systemd/unit-properties.ts';
export { readUnits, risksAmong, unitRisks } from './systemd/unit-risks.ts';
export { servingUnits } from './systemd/unit-verdict.ts';
export { wantedUnits } from './systemd/wanted-units.ts';
export { workingParts } from './systemd/wrapper-unit.ts';
export { type HostWatchdog, LinuxWatchdog } from './watchdog/linux-watchdog.ts';
export { NoWatchdog } from './watchdog/no-watchdog.ts';
