import type { ClusterInformation } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/node';
import type { PlanDone, PlanJob } from '@holdfast/observe';
import type { LostService } from '@holdfast/protocol';
import type { SentLists } from './configuration-transfer.ts';
import type { SentStatus } from './status-transfer.ts';

/** Question of the daemon to the policy thread. */
export type PolicyRequest = PolicyJob | ForecastJob | KeepJob | PlanJob;

/** Answer of the policy thread. */
export type PolicyReply = PolicyJobDone | ForecastDone | KeepDone | PlanDone;

/** Input of the engine, without what the thread has already. */
export interface SentInput {
  readonly input: Omit<ClusterInformation, 'configuration' | 'status'>;
  readonly lists: SentLists;
  readonly status: SentStatus;
}

/** A question that waits for everything else, and gives way between its steps. */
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

/** The input of a computation is to be packed for the history. It gives way as a forecast does. */
export interface KeepJob {
  readonly kind: 'keep';
  readonly token: number;
  readonly transition: string;
}

export interface KeepDone {
  readonly kind: 'keep';
  readonly transition: string;
  readonly packed: Uint8Array;
}

/** A transition to be computed. */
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
