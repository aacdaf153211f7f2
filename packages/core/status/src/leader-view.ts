import type { ReadOnlyLeader } from '@holdfast/cluster-state';
import type { PlannerView } from '@holdfast/planning';
import type { DegradedTracker } from './degraded-tracker.ts';
import type { LossForecaster } from './loss-forecaster.ts';
import type { ResourceStateCache } from './resource-state-cache.ts';

/** What status code may read of the leader. */
export interface LeaderView extends ReadOnlyLeader {
  readonly planner: PlannerView;
  readonly reading: ResourceStateCache;
  readonly losses: Pick<LossForecaster, 'latest' | 'isAnyUnfenceable'>;
  /** Whether a node has yet to report the effect of a request that is not in the log. */
  readonly receipts: { readonly isAwaited: boolean };
  readonly degradedSince: DegradedTracker;
}
