import type { ClusterInformation } from '@holdfast/model';
import type { PolicyAnswer } from './answer/policy-answer.ts';
import type { MigrationHolds } from './migration-holds.ts';
import type { Planning } from './planning.ts';
import type { DelayedRestarts } from './schedule/delayed-restarts.ts';
import type { StartRetries } from './schedule/start-retries.ts';

/** A computed transition with its input, retained so that it can be explained. */
export interface KeptTransition {
  readonly id: string;
  readonly input: ClusterInformation;
  readonly answer: PolicyAnswer;
  /** Version of the report registry from which the transition was computed. */
  readonly reportsVersion: number;
  readonly atMs: number;
}

/** What the status and the forecasts may read of the leader's planner. */
export interface PlannerView extends Pick<Planning, 'view' | 'viewWithout'> {
  readonly state: 'idle' | 'computing' | 'running' | 'blocked';
  /** Whether no transition is in progress and none needs to be computed. */
  readonly isAtRest: boolean;
  /** Returns the log index that the newest plan takes into account, and the resources on which it has yet to act. */
  coverage(): { readonly index: number; readonly resources: readonly string[] };
  /** The error of the last policy engine run for a transition; undefined if it succeeded. */
  readonly problem: string | undefined;
  /** The last transitions, newest first. */
  readonly kept: readonly KeptTransition[];
  readonly retries: Pick<StartRetries, 'next'>;
  readonly restarts: Pick<DelayedRestarts, 'waitsOf'>;
  readonly migrations: Pick<MigrationHolds, 'held'>;
}
