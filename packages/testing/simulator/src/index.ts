/** @holdfast/simulator: deterministic, seeded simulation of a cluster of node cores. See README.md. */

export type { RecoveryTime } from './checkers/l9-recovery-time.ts';
export type { DlmCounts } from './checkers/s26-dlm.ts';
export type { FaultKind } from './faults/fault-set.ts';
export { coverageReport } from './operator/coverage.ts';
export { redefine } from './operator/redefine.ts';
export { type OperatorSeedOptions, runOperatorSeed } from './operator/run-operator-seed.ts';
export { configuredWith, drawSiteDesign, type SiteDesign } from './operator/site-design.ts';
export { spellConfiguration } from './operator/spelling.ts';
export { runOutages } from './outages.ts';
export { runPlainFailures } from './plain-failures.ts';
export { runPreviews } from './previews.ts';
export { runSeed, type SeedOptions, type SeedResult } from './run-seed.ts';
export { Scenario } from './scenario.ts';
export { runSilences } from './silences.ts';
export { Activity, type ActivityKind } from './workload/activity.ts';
export { useRealisticTimes } from './workload/agent-times.ts';
export type { ClusterDesign, FixedDesign } from './workload/cluster-design.ts';
export { DATABASE, PROMOTED_DATABASE } from './workload/extras.ts';
export { drawFeatures } from './workload/features.ts';
export { SimulatedDisk } from './world/disk.ts';
export { SWITCHING_AGENT } from './world/fence-device.ts';
export { SeededRandom } from './world/random.ts';
export { WriteQueue } from './world/write-queue.ts';
