import { type LostService, type StatusReport, warningsOf } from '@holdfast/protocol';
import { databaseHealth, withLosses } from '../database-health.ts';
import { drbdHealth } from '../drbd-health.ts';
import type { LeaderView } from '../leader-view.ts';
import { type ForecastSources, LossForecaster } from '../loss-forecaster.ts';
import type { StatusView } from '../status-view.ts';
import { trackedCheckLosses } from '../tracked-check-warnings.ts';

/** The simulations continue for this long after a client last needed them. Milliseconds. */
const WANTED_MS = 5000;

/**
 * Forecasts what would stop if a node left in good order. That is the forecast of its failure, unless the failure would
 * block recovery for lack of quorum or fencing. Only then are the losses simulated again, as if both were available.
 */
export class LeaveForecast {
  readonly #context: StatusView;
  readonly #leader: LeaderView;
  readonly #forecaster: LossForecaster;
  #wantedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(context: StatusView, leader: LeaderView, sources: ForecastSources) {
    const { planner } = sources;
    this.#context = context;
    this.#leader = leader;
    this.#forecaster = new LossForecaster(context, {
      ...sources,
      planner: {
        get isAtRest() {
          return planner.isAtRest;
        },
        view: () => planner.view(),
        viewWithout: (member) => planner.viewWithout(member, true),
      },
      // Negative tokens keep these simulations apart from those of the status.
      computeForecast: (query) => sources.computeForecast({ ...query, token: -query.token }),
    });
  }

  /** Returns the resources that would stop without a node, or undefined until that is known. */
  stopsWithout(node: string, status: StatusReport): readonly LostService[] | undefined {
    const { forecast, resources } = status;
    const failure = forecast?.find(({ member }) => member === node);
    if (failure === undefined) return undefined;
    if (failure.quorum && failure.proof) return failure.stops;
    this.#wantedUntilMs = this.#context.nowMs + WANTED_MS;
    const { reports } = this.#leader;
    const placed = this.#forecaster.latest()?.filter(({ member }) => member === node) ?? [];
    return withLosses(
      placed,
      databaseHealth(this.#context, reports, resources),
      drbdHealth(this.#context, reports, resources),
      trackedCheckLosses(this.#context, warningsOf(status), status),
    )[0]?.stops;
  }

  /** Needs no timer, because a waiting client keeps sending requests. The forecast of the status goes first. */
  advance(): void {
    if (this.#context.nowMs < this.#wantedUntilMs && this.#leader.losses.latest()) this.#forecaster.advance();
  }

  handleResult(token: number, idle: readonly LostService[]): void {
    if (token < 0) this.#forecaster.handleResult(-token, idle);
  }
}
