import type { ClusterInformation } from '@holdfast/model';
import type { ClusterState, PolicyResult } from '@holdfast/policy-engine';
import type { InjectedFailure } from './playback/execute-action.ts';
import type { PlaybackResult } from './playback/play-graph.ts';

/** The simulated time, and the operations that fail during the simulation. */
export interface SimulateOptions {
  /** The simulated time, as a string (`-t`). @default the input's `execution-date` */
  readonly now?: string | undefined;
  /** Epoch seconds if neither `now` nor the input gives a time. @default 0 */
  readonly fallbackSeconds?: number;
  readonly failures?: readonly InjectedFailure[];
  /** Decide as Pacemaker does, not as a Holdfast cluster does. @default false */
  readonly pacemakerCompatible?: boolean;
}

export interface Simulation {
  readonly input: ClusterInformation;
  readonly nowSeconds: number;
  /** The cluster status before the transition. */
  readonly current: ClusterState;
  readonly result: PolicyResult;
  readonly playback: PlaybackResult;
  readonly revised: ClusterState;
}
