import type { GraphAction } from '@holdfast/model';

/** Limits on concurrent actions. A value of 0 or less means unlimited. */
export interface ThrottleLimits {
  /** Actions in flight in the whole cluster (`batch-limit`). */
  readonly batchLimit: number;
  /** Live migrations in flight from or to one node (`migration-limit`). */
  readonly migrationLimit: number;
  /** Actions in flight on one node (`node-action-limit`). */
  readonly nodeActionLimit: (node: string) => number;
}

/** Counters of in-flight actions. Concurrent transitions share one instance. */
export class InFlightCounts {
  #all = 0;
  readonly #perNode = new Map<string, number>();
  readonly #perNodeMigrations = new Map<string, number>();

  get total(): number {
    return this.#all;
  }

  on(node: string): number {
    return this.#perNode.get(node) ?? 0;
  }

  migrationsOn(node: string): number {
    return this.#perNodeMigrations.get(node) ?? 0;
  }

  count(action: GraphAction, by: 1 | -1): void {
    if (action.kind !== 'resource') return;
    const node = executingNode(action);
    this.#all += by;
    this.#perNode.set(node, this.on(node) + by);
    for (const end of migrationEnds(action)) this.#perNodeMigrations.set(end, this.migrationsOn(end) + by);
  }
}

/** Enforces the limits on in-flight resource actions. Cluster actions such as fencing are not throttled. */
export class Throttle {
  readonly #limits: ThrottleLimits;
  readonly #counts: InFlightCounts;

  constructor(limits: ThrottleLimits, counts = new InFlightCounts()) {
    this.#limits = limits;
    this.#counts = counts;
  }

  /** Returns whether the limits allow the action to start now. */
  admits(action: GraphAction): boolean {
    if (action.kind !== 'resource') return true;
    const { batchLimit, migrationLimit } = this.#limits;
    if (batchLimit > 0 && this.#counts.total >= batchLimit) return false;
    const node = executingNode(action);
    if (this.isFull(node)) return false;
    // `migrate_from` only completes a migration that was admitted, and must not wait behind new ones.
    if (action.operation !== 'migrate_to' || migrationLimit <= 0) return true;
    return migrationEnds(action).every((end) => this.#counts.migrationsOn(end) < migrationLimit);
  }

  /** Returns whether a node has reached its action limit. */
  isFull(node: string): boolean {
    const limit = this.#limits.nodeActionLimit(node);
    return limit > 0 && this.#counts.on(node) >= limit;
  }

  begin(action: GraphAction): void {
    this.#counts.count(action, 1);
  }

  end(action: GraphAction): void {
    this.#counts.count(action, -1);
  }
}

export function executingNode(action: GraphAction): string {
  return action.routerNode ?? action.onNode ?? '';
}

/** Returns the nodes whose `migration-limit` an action counts against. The transfer loads both of them. */
function migrationEnds(action: GraphAction): string[] {
  if (action.operation === 'migrate_from') return [executingNode(action)];
  if (action.operation !== 'migrate_to') return [];
  const target = action.attributes.CRM_meta_migrate_target;
  return [executingNode(action), ...(target === undefined ? [] : [target])];
}
