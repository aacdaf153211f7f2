import { type ActionGraph, type GraphAction, resourceIdOf } from '@holdfast/model';
import { executingNode } from './throttle.ts';

/** The operations that notifications announce. */
const ANNOUNCED: ReadonlySet<string> = new Set(['start', 'stop', 'promote', 'demote']);

/** What the memory of notifications must know about the cluster. */
export interface NotifiedCluster {
  /** Returns the id of the clone that contains a primitive. */
  cloneOf(primitive: string): string;
  incarnationOf(node: string): number | undefined;
}

/**
 * Remembers the notifications that were delivered, across transitions. They leave no record in a history, so each new
 * plan begins with them again, and frequent aborts would keep it from ever reaching its action.
 *
 * A notification counts as delivered only while the plan says the same in every variable, and until an instance of its
 * clone is acted on. The agents therefore get what one transition without an abort would have sent them.
 */
export class DeliveredNotifications {
  readonly #cluster: NotifiedCluster;
  readonly #byClone = new Map<string, Set<string>>();

  constructor(cluster: NotifiedCluster) {
    this.#cluster = cluster;
  }

  /**
   * Forgets the notifications that a new transition no longer has.
   * @param isPartial whether it runs beside others, and so says nothing about the clones that it leaves out
   */
  retain({ synapses }: ActionGraph, isPartial: boolean): void {
    if (this.#byClone.size === 0) return;
    const actions = synapses.flatMap(({ action }) => (action.resource ? action : []));
    const planned = Map.groupBy(actions, (action) => this.#cloneOf(action));
    for (const [clone, delivered] of this.#byClone) {
      if (isPartial && !planned.has(clone)) continue;
      const notifications = planned.get(clone)?.filter(({ operation }) => operation === 'notify') ?? [];
      const kept = notifications.map((each) => this.#keyOf(each)).filter((key) => delivered.has(key));
      if (kept.length === 0) this.#byClone.delete(clone);
      else this.#byClone.set(clone, new Set(kept));
    }
  }

  has(action: GraphAction): boolean {
    if (action.operation !== 'notify') return false;
    return this.#byClone.get(this.#cloneOf(action))?.has(this.#keyOf(action)) === true;
  }

  /** Records that an agent has received a notification. */
  add(notification: GraphAction): void {
    const clone = this.#cloneOf(notification);
    this.#byClone.set(clone, (this.#byClone.get(clone) ?? new Set<string>()).add(this.#keyOf(notification)));
  }

  /** Records that an action is sent to its node. Whatever comes of it, another attempt is announced again. */
  sent(action: GraphAction): void {
    if (this.#byClone.size > 0 && ANNOUNCED.has(action.operation))
      this.#byClone.delete(this.#cloneOf(action));
  }

  #cloneOf({ resource }: GraphAction): string {
    return this.#cluster.cloneOf(resourceIdOf(resource?.id ?? ''));
  }

  /** The parameters are left out, because an instance is notified with those that it was started with (rule 20). */
  #keyOf(action: GraphAction): string {
    const node = executingNode(action);
    const variables = Object.entries(action.attributes).filter(([name]) =>
      name.startsWith('CRM_meta_notify_'),
    );
    return JSON.stringify([action.resource?.id, node, this.#cluster.incarnationOf(node), variables]);
  }
}
