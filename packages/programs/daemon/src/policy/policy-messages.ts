import type { SimulationJob, SimulationResult } from '@holdfast/drills';
import type { ClusterInformation } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/node';
import type { LostService } from '@holdfast/protocol';
import type { SentLists } from './configuration-transfer.ts';
import type { SentStatus } from './status-transfer.ts';

/** A request from the daemon to the policy thread. */
export type PolicyRequest = PolicyJob | PrepareJob | ForecastJob | KeepJob | PackJob | SimulationJob;

export type PolicyReply = PolicyJobDone | ForecastDone | KeepDone | SimulationResult;

/** The policy engine's input, without the parts that the thread already has. */
export interface SentInput {
  readonly input: Omit<ClusterInformation, 'configuration' | 'status'>;
  readonly lists: SentLists;
  readonly status: SentStatus;
}

/** A request for a forecast. It has the lowest priority and yields between steps. */
export interface ForecastJob extends SentInput {
  readonly kind: 'forecast';
  readonly token: number;
  readonly lost: string | null;
}

export interface ForecastDone {
  readonly kind: 'forecast';
  readonly token: number;
  readonly idle: readonly LostService[];
}

/** A request to hold a computation's input for the history, until the `PackJob` of its transition. */
export interface KeepJob {
  readonly kind: 'keep';
  readonly token: number;
  readonly transition: string;
}

/** A request to compress an input that is held, without its secrets. It yields between steps. */
export interface PackJob {
  readonly kind: 'pack';
  readonly transition: string;
  readonly privateNames: readonly string[];
}

export interface KeepDone {
  readonly kind: 'keep';
  readonly transition: string;
  readonly packed: Uint8Array;
}

/** A request to compute a transition that may be requested soon. It has no reply. */
export interface PrepareJob extends SentInput {
  readonly kind: 'prepare';
}

/** A request to compute a transition. */
export interface PolicyJob extends SentInput {
  readonly kind: 'compute';
  readonly token: number;
}

export interface PolicyJobDone {
  readonly kind: 'compute';
  readonly token: number;
  readonly result: PolicyAnswer;
  readonly durationMs: number;
}
