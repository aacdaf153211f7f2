import type { FenceCoordinator } from '../leader/fencing/fence-coordinator.ts';
import type { FenceHosts } from '../leader/fencing/fence-hosts.ts';
import type { Admissions } from '../leader/members/admissions.ts';
import type { MemberBoard } from '../leader/members/member-board.ts';
import type { StartRetries } from '../leader/transitions/start-retries.ts';
import type { TransitionPlanner } from '../leader/transitions/transition-planner.ts';
import type { TransitionsUnderWay } from '../leader/transitions/transitions-under-way.ts';
import type { LossForecaster } from './loss-forecaster.ts';
import type { ResourceReading } from './resource-reading.ts';
import type { TroubleClock } from './trouble-clock.ts';

/** The part of the leader that status code may read. */
export interface LeaderView {
  readonly board: Pick<MemberBoard, 'get' | 'current'>;
  readonly fencing: Pick<FenceCoordinator, 'history' | 'pendingReports'>;
  readonly hosts: Pick<FenceHosts, 'answers'>;
  readonly admissions: Pick<Admissions, 'resets'>;
  readonly current: Pick<TransitionsUnderWay, 'id' | 'pendingCount' | 'doneCount' | 'refused' | 'waits'>;
  readonly planner: Pick<TransitionPlanner, 'state' | 'problem' | 'kept'> & {
    readonly retries: Pick<StartRetries, 'next'>;
  };
  readonly reading: ResourceReading;
  readonly losses: Pick<LossForecaster, 'latest'>;
  readonly troubles: TroubleClock;
}
