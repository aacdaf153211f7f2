/** @holdfast/simulate: applies hypothetical events to a cluster and reports the outcome. See README.md. */

export { effectiveTime, executionDate } from './effective-time.ts';
export { type FailureFilter, simulateCleanup } from './events/forget-failures.ts';
export { type InjectedEvents, type InjectionResult, injectEvents } from './events/inject-events.ts';
export { formatModification, type Modification } from './events/modification.ts';
export { type OperationSpec, parseOperationSpec } from './events/operation-spec.ts';
export { StatusEditor } from './events/status-editor.ts';
export * from './output/index.ts';
export type { InactiveResource } from './plan/causes-first.ts';
export { inactiveAfterLoss } from './plan/idle-after.ts';
export { computeStableTransition } from './plan/lasting-moves.ts';
export { eventualAction, pendingAction } from './plan/lasting-state.ts';
export { nodeLossForecast } from './plan/loss-of.ts';
export { type PreviewStep, previewLines, type TransitionPreview } from './plan/plan.ts';
export { computePreview } from './plan/plan-of.ts';
export { type Activity, settle } from './plan/settle.ts';
export { type RequestedPlacement, whyNotPlaced } from './plan/why-not-placed.ts';
export type { ExecutedAction, ExecuteOptions, InjectedFailure } from './playback/execute-action.ts';
export { type PlaybackResult, playGraph } from './playback/play-graph.ts';
export { simulationToJson } from './report/simulation-json.ts';
export { formatReport, type ReportOptions } from './report/simulation-report.ts';
export { formatReportXml } from './report/simulation-xml.ts';
export { formatSimulation, type SimulationTexts, simulate, simulateDocument } from './simulate.ts';
export { type SimulateEventsOptions, type SimulationOutcome, simulateEvents } from './simulate-events.ts';
export type { SimulateOptions, Simulation } from './simulation.ts';
