/** @holdfast/status: describes the cluster: status reports, warnings and forecasts. See README.md. */

export { DegradedTracker } from './degraded-tracker.ts';
export {
  type DrainView,
  heldGuest,
  obstacleToBegin,
  obstacleToComplete,
  obstacleToStart,
  servicesOn,
} from './drain/drain-obstacles.ts';
export { drainView } from './drain/drain-view.ts';
export { LeaveForecast } from './drain/leave-forecast.ts';
export { StrandedServices } from './drain/stranded-services.ts';
export type { LeaderView } from './leader-view.ts';
export { type ForecastSources, LossForecaster } from './loss-forecaster.ts';
export { NewestReport } from './newest-report.ts';
export { changedResources, plannedSteps } from './planned-steps.ts';
export { QuorumRecorder } from './quorum-recorder.ts';
export { ResourceStateCache } from './resource-state-cache.ts';
export { STATUS_TOPIC, StatusPublisher } from './status-publisher.ts';
export { statusReport } from './status-report.ts';
export { dryRunChange, explainTransition, previewChange } from './transition-queries.ts';
export { expectsLeader } from './vote-warnings.ts';
