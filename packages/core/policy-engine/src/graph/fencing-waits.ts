import type { GraphAction, Synapse } from '@holdfast/model';

/** Finds the actions in a graph that wait for fencing, and those that could wait without delaying others. */
export class FencingWaits {
  readonly fencings: readonly number[];
  readonly #synapses: readonly Synapse[];
  readonly #inputs = new Map<number, readonly number[]>();
  readonly #successors = new Map<number, number[]>();
  /** Ids of the actions that wait for every fencing action in the graph. */
  readonly #waiting: ReadonlySet<number>;

  constructor(synapses: readonly Synapse[]) {
    this.#synapses = synapses;
    this.fencings = synapses.filter(({ action }) => fencesNode(action)).map(({ action }) => action.id);
    for (const { action, inputs } of synapses) {
      this.#inputs.set(action.id, inputs);
      for (const input of inputs) {
        const successors = this.#successors.get(input);
        if (successors) successors.push(action.id);
        else this.#successors.set(input, [action.id]);
      }
    }
    const [first, ...others] = this.fencings.map((id) => reachableFrom([id], this.#successors));
    this.#waiting = new Set([...(first ?? [])].filter((id) => others.every((each) => each.has(id))));
  }

  /** Returns whether an action waits for every fencing action in the graph. */
  has(id: number): boolean {
    return this.#waiting.has(id);
  }

  /**
   * Returns the subset of `actions` that can be delayed until all fencing is done. An action qualifies if each of its
   * successors already waits for the fencing or is itself in `actions`. A fencing action is neither, so no cycle can
   * arise.
   */
  canWait(actions: ReadonlySet<number>): ReadonlySet<number> {
    const others = this.#synapses.filter(
      ({ action: { id, kind, operation } }) =>
        kind !== 'pseudo' && operation !== 'notify' && !actions.has(id) && !this.has(id),
    );
    const needed = reachableFrom(
      others.map(({ action }) => action.id),
      this.#inputs,
    );
    return new Set([...actions].filter((id) => !needed.has(id)));
  }

  /** Returns the actions that wait for any fencing, and those that precede such an action. */
  leadingToWaits(): ReadonlySet<number> {
    const waiting = [...reachableFrom(this.fencings, this.#successors)];
    return new Set([...waiting, ...reachableFrom(waiting, this.#inputs)]);
  }

  /** Returns the actions that wait for a start or promotion other than the given ones. */
  afterOtherStarts(starts: ReadonlySet<number>): ReadonlySet<number> {
    const others = this.#synapses.filter(
      ({ action: { id, kind, operation } }) =>
        kind !== 'pseudo' && (operation === 'start' || operation === 'promote') && !starts.has(id),
    );
    return reachableFrom(
      others.map(({ action }) => action.id),
      this.#successors,
    );
  }

  /**
   * Returns the synapses with `actions` made to wait for all fencing, along with notifications that announce only those
   * actions. The actions must have passed `canWait`.
   */
  hold(actions: ReadonlySet<number>): readonly Synapse[] {
    const notifications = this.#synapses.filter(
      ({ action }) => action.operation === 'notify' && !this.has(action.id),
    );
    const deferrable = this.canWait(new Set([...actions, ...notifications.map(({ action }) => action.id)]));
    const before = reachableFrom([...actions], this.#inputs);
    return this.#synapses.map((synapse) => {
      const { id } = synapse.action;
      if (!actions.has(id) && !(before.has(id) && deferrable.has(id))) return synapse;
      return {
        ...synapse,
        inputs: [...new Set([...synapse.inputs, ...this.fencings])].sort((a, b) => a - b),
      };
    });
  }
}

/** Returns whether an action fences a node, as opposed to unfencing it. */
export function fencesNode({ operation, kind, attributes }: GraphAction): boolean {
  return operation === 'stonith' && kind === 'cluster' && attributes.CRM_meta_stonith_action !== 'on';
}

/** Returns all ids reachable from `from` over at least one edge. */
function reachableFrom(
  from: readonly number[],
  next: ReadonlyMap<number, readonly number[]>,
): ReadonlySet<number> {
  const found = new Set<number>();
  for (const id of from) for (const each of next.get(id) ?? []) found.add(each);
  for (const id of found) for (const each of next.get(id) ?? []) found.add(each);
  return found;
}
