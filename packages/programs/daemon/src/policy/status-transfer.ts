import type { ClusterStatus, NodeState, ResourceHistory } from '@holdfast/model';

/**
 * A node's resource histories as a delta against the last non-empty list sent for that node. Null: the node has none.
 * `same`: they equal that list. Otherwise each item is an index into that list, or a new history.
 */
type SentHistories = null | 'same' | readonly (number | ResourceHistory)[];

/** A cluster status as sent to the policy thread, with delta-encoded histories. */
export interface SentStatus extends Omit<ClusterStatus, 'nodes'> {
  readonly nodes: readonly (Omit<NodeState, 'resources'> & { readonly resources: SentHistories })[];
}

/** The last non-empty list of histories of each node, by node id. */
type HistoryCache = ReadonlyMap<string, readonly ResourceHistory[]>;

const NOTHING: readonly ResourceHistory[] = [];

/** Updates the cached histories, keeping each node's last non-empty list and dropping removed nodes. */
function updateCache(before: HistoryCache, nodes: readonly NodeState[]): HistoryCache {
  return new Map(
    nodes.map(({ id, resources }) => [id, resources.length > 0 ? resources : (before.get(id) ?? NOTHING)]),
  );
}

/**
 * Sends the cluster status to the policy thread incrementally. Most of it is operation histories, one per resource and
 * node, of which few change between computations, so the thread caches them. Histories are immutable, so object
 * identity shows that one is unchanged.
 */
export class StatusSender {
  #known: HistoryCache = new Map();

  pack({ nodes, ...others }: ClusterStatus): SentStatus {
    const known = this.#known;
    this.#known = updateCache(known, nodes);
    return {
      ...others,
      nodes: nodes.map((node) => ({
        ...node,
        resources: changes(known.get(node.id) ?? NOTHING, node.resources),
      })),
    };
  }
}

function changes(before: readonly ResourceHistory[], now: readonly ResourceHistory[]): SentHistories {
  if (now.length === 0) return null;
  if (before.length === 0) return now;
  if (before.length === now.length && now.every((history, at) => history === before[at])) return 'same';
  const indexes = new Map(before.map((history, at) => [history, at]));
  return now.map((history) => indexes.get(history) ?? history);
}

/** Rebuilds the cluster status in the policy thread from the output of a `StatusSender`. */
export class StatusReceiver {
  #known: HistoryCache = new Map();

  take({ nodes, ...others }: SentStatus): ClusterStatus {
    const taken = nodes.map((node) => ({ ...node, resources: this.#histories(node.id, node.resources) }));
    this.#known = updateCache(this.#known, taken);
    return { ...others, nodes: taken };
  }

  #histories(node: string, sent: SentHistories): readonly ResourceHistory[] {
    const before = this.#known.get(node) ?? NOTHING;
    if (sent === null) return NOTHING;
    if (sent === 'same') return before;
    return sent.map((each) => (typeof each === 'number' ? (before[each] as ResourceHistory) : each));
  }
}
