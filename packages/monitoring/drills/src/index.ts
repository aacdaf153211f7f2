/** @holdfast/drills: see README.md. */

export { DrillCoordinator } from './drill-coordinator.ts';
export { parseDrillSpec } from './drill-records.ts';
export { OutOfBandRunner } from './out-of-band-runner.ts';
export type { SimulationJob, SimulationResult } from './simulate-in-worker.ts';
