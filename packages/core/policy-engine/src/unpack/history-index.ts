import type { NodeState, ResourceHistory } from '@holdfast/model';

/** Looks up a node's resource histories by id. Lookups are rare, so each node is indexed lazily. */
export class HistoryIndex {
  readonly #statuses = new Map<string, NodeState>();
  readonly #histories = new Map<string, ReadonlyMap<string, ResourceHistory>>();

  add(nodeName: string, status: NodeState): void {
    this.#statuses.set(nodeName, status);
    this.#histories.delete(nodeName);
  }

  /** Returns a node's histories by resource id. If an id occurs several times, the last one wins. */
  get(nodeName: string): ReadonlyMap<string, ResourceHistory> | undefined {
    const known = this.#histories.get(nodeName);
    if (known !== undefined) return known;
    const status = this.#statuses.get(nodeName);
    if (status === undefined) return undefined;
    const index = new Map<string, ResourceHistory>();
    for (const history of status.resources) index.set(history.id, history);
    this.#histories.set(nodeName, index);
    return index;
  }
}
