import { NEVER } from '@holdfast/ports';
import { isProbe } from '@holdfast/transition';
import type { PolicyAnswer } from '../../io.ts';
import type { NodeContext } from '../../node-context.ts';
import { PlanCauses } from './plan-causes.ts';
import type { TransitionsUnderWay } from './transitions-under-way.ts';

/** Outcome of a transition that has ended. */
export interface Conclusion {
  /** Everything was done. */
  readonly complete: boolean;
  /** It had actions. */
  readonly hadActions: boolean;
  /** Actions that changed something. */
  readonly progress: number;
}

const BACK_OFF_MS = 100;
const BACK_OFF_MAX_MS = 5000;
/** Plans for configuration changes alone are made at least this far apart. Milliseconds. */
const APART_MS = 100;
/** Time given to the plans under way before the engine is asked whom to fence. Doubles with each look. Milliseconds. */
const PATIENCE_MS = 100;
const PATIENCE_MAX_MS = 5000;

/**
 * When the policy engine is asked next: for a plan, as soon as there are news and no transition is under way, and for
 * what need not wait, when news have overtaken one that goes on for long.
 */
export class PlanSchedule {
  readonly causes = new PlanCauses();
  readonly #context: NodeContext;
  readonly #current: TransitionsUnderWay;
  #outdated = true;
  /** News that must be acted upon at once. */
  #urgent = true;
  #notBeforeMs = 0;
  #computedAtMs = Number.NEGATIVE_INFINITY;
  /** The last plan was thrown away because of news. */
  #discarded = false;
  #fruitless = 0;
  /** All news since the last plan are answers of probes. */
  #onlyProbes = false;
  #recheckAtMs = NEVER;
  #lookAtMs = NEVER;
  #patienceMs = PATIENCE_MS;

  constructor(context: NodeContext, current: TransitionsUnderWay) {
    this.#context = context;
    this.#current = current;
  }

  /** There is something that no plan knows yet. */
  get isOutdated(): boolean {
    return this.#outdated;
  }

  /** New information: plans made before are out of date. */
  changed(reason: string): void {
    this.#note(reason);
    this.#onlyProbes = false;
    for (const { walker } of this.#current.walks) walker.abort();
  }

  /** A probe found what was not assumed. All that is probed in a round counts together, so the others go on. */
  surprised(reason: string): void {
    if (!this.#outdated) this.#onlyProbes = true;
    this.#note(reason);
    for (const { walker } of this.#current.walks) walker.wind(isProbe);
  }

  #note(reason: string): void {
    const { walks, id } = this.#current;
    if (!this.#outdated && walks.length > 0)
      this.#context.outbox.log('debug', 'transition-aborted', reason, { transition: id });
    this.#outdated = true;
    this.#urgent = true;
    this.causes.note(reason);
    if (walks.length > 0) this.lookLater();
  }

  /** The configuration changed. Many changes in a row are planned for together. */
  reconfigured(): void {
    const urgent = this.#urgent;
    this.renewed('the configuration changed');
    this.#urgent = urgent;
  }

  /** The same as `changed`, and what failed before may be tried again at once. */
  renewed(reason: string): void {
    this.#fruitless = 0;
    this.#notBeforeMs = 0;
    this.#current.refused.clear();
    this.changed(reason);
  }

  /** Asks for a new plan once something that is true only for a while has to be looked at again. */
  advance(): void {
    if (this.#context.nowMs < this.#recheckAtMs) return;
    // Once: the next plan sets the next time, and until then this is no news.
    this.#recheckAtMs = NEVER;
    this.changed('it is time to check again');
  }

  get isPlanDue(): boolean {
    return this.#context.nowMs >= this.#planAtMs();
  }

  /** @param waiting for a plan, so that nothing else keeps the next one from being made */
  nextDeadlineMs(waiting: boolean): number {
    const { nowMs } = this.#context;
    const planAtMs = this.#outdated && waiting ? this.#planAtMs() : NEVER;
    return Math.min(
      this.#recheckAtMs,
      this.isLookDue ? NEVER : this.#lookAtMs,
      // Once it is due, only missing reports hold it back; those need no timer.
      planAtMs > nowMs ? planAtMs : NEVER,
    );
  }

  #planAtMs(): number {
    return this.#urgent ? this.#notBeforeMs : Math.max(this.#notBeforeMs, this.#computedAtMs + APART_MS);
  }

  /** A plan is being computed now. */
  planning(): void {
    this.#outdated = false;
    this.#urgent = false;
    this.causes.planning();
    this.#computedAtMs = this.#context.nowMs;
  }

  /** The engine had no answer. */
  failed(): void {
    this.#outdated = true;
    this.#notBeforeMs = this.#context.nowMs + BACK_OFF_MAX_MS;
  }

  /**
   * True if a plan that has just been computed is thrown away: news that came meanwhile make it worthless, but a stream
   * of them must not stop everything.
   */
  discards(): boolean {
    this.#discarded = this.#outdated && (this.#urgent || !this.#discarded);
    return this.#discarded;
  }

  /** This plan is carried out from here on. */
  begun({ graph }: PolicyAnswer): void {
    const { nowMs, wallMs, replica } = this.#context;
    this.causes.begun();
    this.#recheckAtMs = nowMs + replica.facts.value('cluster-recheck-interval');
    const byMs = Number(graph.header['recheck-by'] ?? Number.NaN) * 1000;
    if (Number.isFinite(byMs))
      this.#recheckAtMs = Math.min(this.#recheckAtMs, nowMs + Math.max(1000, byMs - wallMs));
  }

  /** A transition has ended. @param isRemoving made for a cluster in which something still ran that was deleted */
  ended({ complete, hadActions, progress }: Conclusion, isRemoving: boolean): void {
    if (this.#current.walks.length === 0) {
      this.#lookAtMs = NEVER;
      this.#patienceMs = PATIENCE_MS;
    } else if (this.#outdated) this.lookLater();
    if (complete) {
      this.#fruitless = 0;
      if (hadActions) this.#current.refused.clear();
      // A resource that stopped for the sake of a deleted one may start again without it.
      if (isRemoving && progress > 0) this.#outdated = true;
      return;
    }
    this.#outdated = true;
    if (progress > 0) {
      this.#fruitless = 0;
      return;
    }
    this.#fruitless++;
    if (this.#fruitless > 1) {
      const waitMs = Math.min(BACK_OFF_MAX_MS, BACK_OFF_MS * 2 ** (this.#fruitless - 2));
      this.#notBeforeMs = this.#context.nowMs + waitMs;
    }
  }

  /** News have come for a transition that is still under way: what need not wait for it is asked soon. */
  lookLater(): void {
    if (this.#lookAtMs === NEVER) this.#lookAtMs = this.#context.nowMs + this.#patienceMs;
  }

  /** It is time to compute what need not wait: whom to fence, and what has nothing to do with what is under way. */
  get isLookDue(): boolean {
    return this.#lookAtMs <= this.#context.nowMs;
  }

  /** There are news since the last look. */
  get hasNews(): boolean {
    return this.#lookAtMs !== NEVER;
  }

  /** Probes under way are about to say more than those that were news. */
  get waitsForProbes(): boolean {
    return this.#onlyProbes && this.#current.walks.some(({ walker }) => walker.hasOpen(isProbe));
  }

  /** That is being computed now. */
  looking(): void {
    this.causes.planning();
    this.#lookAtMs = NEVER;
    this.#patienceMs = Math.min(PATIENCE_MAX_MS, this.#patienceMs * 2);
  }
}
