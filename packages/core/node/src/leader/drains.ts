import type { TimedPart } from '@holdfast/cluster-state';
import type { ApiRequest, ApiResponse, LostService } from '@holdfast/protocol';
import type { ForecastSources, LeaderView } from '@holdfast/status';
import type { NodeContext } from '../node-context.ts';

/** Receives the response to a request. Called once. */
export type Respond = (response: ApiResponse) => void;

/** The leader components that drains use. */
export interface DrainSources {
  readonly leader: LeaderView;
  readonly forecast: ForecastSources;
  readonly replan: (reason: string) => void;
}

/** Carries out node drains during one term. */
export interface Drains extends TimedPart {
  readonly forecast: { handleResult(token: number, idle: readonly LostService[]): void };
  handle(request: Extract<ApiRequest, { kind: 'drain' }>, respond: Respond): void;
}

export type CreateDrains = (context: NodeContext, sources: DrainSources) => Drains;
