import type { ClusterInformation } from '@holdfast/model';
import type { ClusterState, PolicyResult } from '@holdfast/policy-engine';
import type { PlannedFailure } from './playback/execute-action.ts';
import type { PlaybackResult } from './playback/play-graph.ts';

/** The time at which a simulation takes place, and what fails in it. */
export interface SimulateOptions {
  /** Effective time as text (`-t`). @default the input's `execution-date` */
  readonly now?: string;
  /** Epoch seconds if neither `now` nor the input gives a time. @default 0 */
  readonly fallbackSeconds?: number;
  /** Operations that fail during playback. */
  readonly failures?: readonly PlannedFailure[];
  /** Decide as Pacemaker does, not as a Holdfast cluster does. @default false */
  readonly pacemakerCompatible?: boolean;
}

/** Everything one simulation found out. */
export interface Simulation {
  readonly input: ClusterInformation;
  readonly nowSeconds: number;
  /** The status before anything was decided. */
  readonly current: ClusterState;
  readonly result: PolicyResult;
  readonly playback: PlaybackResult;
  readonly revised: ClusterState;
}
