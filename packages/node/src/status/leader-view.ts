import type { FenceCoordinator } from '../leader/fencing/fence-coordinator.ts';
import type { FenceHosts } from '../leader/fencing/fence-hosts.ts';
import type { Admissions } from '../leader/members/admissions.ts';
import type { ReportRegistry } from '../leader/members/report-registry.ts';
import type { ActiveTransitions } from '../leader/transitions/active-transitions.ts';
import type { MigrationHolds } from '../leader/transitions/migration-holds.ts';
import type { StartRetries } from '../leader/transitions/start-retries.ts';
import type { TransitionPlanner } from '../leader/transitions/transition-planner.ts';
import type { DegradedTracker } from './degraded-tracker.ts';
import type { LossForecaster } from './loss-forecaster.ts';
import type { ResourceStateCache } from './resource-state-cache.ts';

/** The part of the leader that status code may read. */
export interface LeaderView {
  readonly reports: Pick<ReportRegistry, 'get' | 'current'>;
  readonly fencing: Pick<FenceCoordinator, 'history' | 'pendingReports'>;
  readonly hosts: Pick<FenceHosts, 'health'>;
  readonly admissions: Pick<Admissions, 'resets'>;
  readonly current: Pick<ActiveTransitions, 'id' | 'pendingCount' | 'doneCount' | 'refused' | 'waits'>;
  readonly planner: Pick<TransitionPlanner, 'state' | 'problem' | 'kept'> & {
    readonly retries: Pick<StartRetries, 'next'>;
    readonly migrations: Pick<MigrationHolds, 'held'>;
  };
  readonly reading: ResourceStateCache;
  readonly losses: Pick<LossForecaster, 'latest'>;
  readonly degradedSince: DegradedTracker;
}
