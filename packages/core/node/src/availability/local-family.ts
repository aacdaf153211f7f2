import { type GraphAction, parseDurationMs } from '@holdfast/model';
import {
  type AvailableFamily,
  type FloatingService,
  type LocalPlan,
  type LocalSituation,
  planLocally,
} from '@holdfast/planning';
import { withAgentMeta } from '../member/agent-meta.ts';
import type { OperationExecutor } from '../member/operation-executor.ts';
import { type NodeContext, readOnly } from '../node-context.ts';

/** A plan is computed again at this interval, because failures expire and date rules change. */
const REPLAN_MS = 2000;
/** The shortest time between two runs of one operation, so that a service that keeps crashing causes no busy loop. */
const REPEAT_MS = 1000;
/** The wait before failures are cleared. It doubles with each retry, and starts over after a quiet minute. */
const RETRY_MS = { first: 1000, longest: 30_000, forgotten: 60_000 };

/** Plans and runs one family on this node. It cannot operate on a resource that does not prefer availability. */
export class LocalFamily {
  readonly definition: AvailableFamily;
  plan: LocalPlan | undefined;
  readonly #context: NodeContext;
  readonly #operations: OperationExecutor;
  #plannedFor = '';
  /** When each operation was last begun, by its key. */
  readonly #beganMs = new Map<string, number>();
  #exhaustedSinceMs: number | undefined;
  #retry = { atMs: Number.NEGATIVE_INFINITY, nextWaitMs: RETRY_MS.first };

  constructor(context: NodeContext, operations: OperationExecutor, definition: AvailableFamily) {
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
    this.plan = planLocally(readOnly(this.#context), records, this.definition, situation);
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

  /** Clears the failures that keep the family from running, because no leader will. */
  retryFailed(isNeeded: boolean): void {
    const { nowMs, outbox, autonomy, options, replica } = this.#context;
    const mayRetry = (id: string) =>
      autonomy.mayRetryStart(id, options.name) &&
      parseDurationMs(replica.facts.resolved.meta(id).get('start-retry-interval') ?? '1') !== 0;
    const exhausted = (isNeeded && this.plan?.exhausted.filter(mayRetry)) || [];
    this.#exhaustedSinceMs = exhausted.length > 0 ? (this.#exhaustedSinceMs ?? nowMs) : undefined;
    if (this.#exhaustedSinceMs === undefined || this.isBusy) return;
    const isForgotten = this.#exhaustedSinceMs - this.#retry.atMs > RETRY_MS.forgotten;
    const waitMs = isForgotten ? RETRY_MS.first : this.#retry.nextWaitMs;
    if (nowMs < this.#exhaustedSinceMs + waitMs) return;
    this.#exhaustedSinceMs = undefined;
    this.#retry = { atMs: nowMs, nextWaitMs: Math.min(2 * waitMs, RETRY_MS.longest) };
    for (const resource of new Set(exhausted)) {
      outbox.log('info', 'local-retry', `trying ${resource} again after its failure`, { resource });
      this.#operations.slots.cleanupByOperator(resource);
    }
  }

  #mayRepeat(operationKey: string, nowMs: number): boolean {
    return nowMs >= (this.#beganMs.get(operationKey) ?? Number.NEGATIVE_INFINITY) + REPEAT_MS;
  }

  #slots() {
    return this.definition.primitives.flatMap((id) => this.#operations.slots.get(id) ?? []);
  }
}
