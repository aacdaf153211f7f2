/** @holdfast/what-if: applies hypothetical events to a cluster and reports the outcome. See README.md. */

export { effectiveTime, executionDate } from './effective-time.ts';
export { type InjectedEvents, injectEvents } from './events/inject-events.ts';
export { formatModification } from './events/modification.ts';
export { parseOperationSpec } from './events/operation-spec.ts';
export { simulateCleanup } from './events/simulate-cleanup.ts';

export * from './output/index.ts';

export { playGraph } from './playback/play-graph.ts';
export { withPromotionScores } from './preview/assumed-scores.ts';
export { containersOf } from './preview/bundle-containers.ts';
export { computePreview } from './preview/compute-preview.ts';
export { databaseChanges } from './preview/database-changes.ts';
export { inactiveAfterLoss } from './preview/inactive-after-loss.ts';
export { nodeLossForecast } from './preview/node-loss-forecast.ts';
export { eventualAction, pendingAction } from './preview/pending-action.ts';
export { type PreviewStep, previewLines, type TransitionPreview } from './preview/preview.ts';
export { settle } from './preview/settle.ts';
export type { InactiveResource } from './preview/sort-causes-first.ts';
export { computeStableTransition } from './preview/stable-transition.ts';
export { whyNotPlaced } from './preview/why-not-placed.ts';
export { simulationToJson } from './report/simulation-json.ts';
export { formatReport } from './report/simulation-report.ts';
export { formatReportXml } from './report/simulation-xml.ts';
export { formatSimulation, simulate, simulateDocument } from './simulate.ts';
export { type SimulateEventsOptions, type SimulationOutcome, simulateEvents } from './simulate-events.ts';
export type { SimulateOptions, Simulation } from './simulation.ts';
