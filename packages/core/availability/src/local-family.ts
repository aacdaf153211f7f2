import type { GraphAction } from '@holdfast/model';
import { withAgentMeta } from '@holdfast/operations';
import {
  type AvailableFamily,
  type FloatingService,
  type LocalPlan,
  type LocalSituation,
  parseStreak,
  planLocally,
  remainingMs,
  streakAttribute,
} from '@holdfast/planning';
import type { LocalNode, LocalOperations } from './local-node.ts';

/** A plan is computed again at this interval, because failures expire and date rules change. */
const REPLAN_MS = 2000;
/** The shortest time between two runs of one operation, so that a refused or cancelled one causes no busy loop. */
const REPEAT_MS = 1000;

/** Plans and runs one family on this node. It cannot operate on a resource that does not prefer availability. */
export class LocalFamily {
  readonly definition: AvailableFamily;
  plan: LocalPlan | undefined;
  readonly #context: LocalNode;
  readonly #operations: LocalOperations;
  #plannedFor = '';
  /** When each operation was last begun, by its key. */
  readonly #beganMs = new Map<string, number>();

  constructor(context: LocalNode, operations: LocalOperations, definition: AvailableFamily) {
    this.#context = context;
    this.#operations = operations;
    this.definition = definition;
  }

  /** Whether an operation other than a recurring one is in progress, whoever has ordered it. */
  get isBusy(): boolean {
    return this.#slots().some(({ running, queue }) =>
      [running?.job, ...queue].some((job) => job?.intervalMs === 0),
    );
  }

  /** Computes the plan if anything that it depends on has changed. Returns whether it did. */
  update(situation: LocalSituation): boolean {
    if (this.plan && this.isBusy) return false;
    const { nowMs, lifecycle } = this.#context;
    const { attributes } = this.#operations;
    const slots = this.#slots();
    const histories = slots.map((slot) => slot.toReport());
    const basis = JSON.stringify([
      histories,
      attributes.version,
      lifecycle.state,
      situation,
      Math.floor(nowMs / REPLAN_MS),
    ]);
    if (basis === this.#plannedFor) return false;
    this.#plannedFor = basis;
    const records = { attributes, slots: { all: () => slots, possiblyActive: () => [] } };
    this.plan = planLocally(this.#context, records, this.definition, situation);
    return true;
  }

  /** Returns the operations that are due, if this node must not run the given services. */
  due(forbidden: readonly FloatingService[]): GraphAction[] {
    const { nowMs, replica } = this.#context;
    if (!this.plan || this.isBusy) return [];
    return this.plan.nextActions(forbidden).filter(({ resource, operation, operationKey, attributes }) => {
      if (!resource || !replica.facts.prefersAvailability(resource.id)) return false;
      const monitor = this.#operations.slots
        .get(resource.id)
        ?.recurring.get(`${operation}_${attributes.CRM_meta_interval}`);
      if (monitor) return monitor.reported !== undefined && this.#mayRepeat(operationKey, nowMs);
      // Only a start can keep a loop going, and a stop must never wait.
      return operation === 'stop' || operation === 'monitor' || this.#mayRepeat(operationKey, nowMs);
    });
  }

  run(action: GraphAction): void {
    const { nowMs, wallMs, replica } = this.#context;
    this.#beganMs.set(action.operationKey, nowMs);
    this.#operations.admit({ action: withAgentMeta(action, replica.facts), token: null }, nowMs, wallMs);
  }

  /**
   * Clears the failures that keep the family from running, because no leader will.
   * @param isLast whether no other node could take over, so that the first retry need not give one time for that
   */
  retryFailed(isNeeded: boolean, isLast: boolean): void {
    const { wallMs, outbox, autonomy, options, replica } = this.#context;
    const isDue = (id: string) => {
      const streak = parseStreak(this.#operations.attributes.get(streakAttribute(id)));
      // A failed probe begins no streak, but its first retry does.
      const since = streak ?? { failures: 0, retries: 0, beganMs: 0, lastMs: 0 };
      const waitMs = remainingMs(replica.facts, id, 'retry', since, wallMs);
      const isOver = waitMs === 0 || (waitMs !== undefined && isLast && since.retries === 0);
      return isOver && autonomy.mayRetryStart(id, options.name);
    };
    if (!isNeeded || this.isBusy) return;
    for (const resource of new Set(this.plan?.exhausted.filter(isDue))) {
      outbox.log('info', 'local-retry', `trying ${resource} again after its failure`, { resource });
      this.#operations.retry(resource, wallMs);
    }
  }

  #mayRepeat(operationKey: string, nowMs: number): boolean {
    return nowMs >= (this.#beganMs.get(operationKey) ?? Number.NEGATIVE_INFINITY) + REPEAT_MS;
  }

  #slots() {
    return this.definition.primitives.flatMap((id) => this.#operations.slots.get(id) ?? []);
  }
}
