import type {
  ClusterInformation,
  NodeState,
  OperationRecord,
  ResourceHistory,
  TicketState,
} from '@holdfast/model';

type Editable<T> = { -readonly [K in keyof T]: T[K] };

export interface HistoryAgent {
  readonly class: string;
  readonly provider?: string | undefined;
  readonly type: string;
}

/** Returns the record ids for a result. A recurring operation has its own id, and failures use `last_failure`. */
export function recordIds(result: {
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly failed: boolean;
}): string[] {
  const { resource, task, intervalMs, failed } = result;
  if (intervalMs > 0) return [failed ? `${resource}_last_failure_0` : `${resource}_${task}_${intervalMs}`];
  return failed ? [`${resource}_last_failure_0`, `${resource}_last_0`] : [`${resource}_last_0`];
}

/** A mutable copy of a node's histories, with the index of the first history for each id. */
interface MutableHistories {
  readonly list: ResourceHistory[];
  readonly places: Map<string, number>;
}

/** Applies incremental changes to a cluster's status without modifying the original. */
export class StatusEditor {
  readonly #nodes: Editable<NodeState>[];
  #tickets: TicketState[];
  #header: Record<string, string>;
  readonly #original: ClusterInformation;
  /** Mutable histories by node. An entry is valid only while its `list` is still the node's `resources`. */
  readonly #mutable = new Map<NodeState, MutableHistories>();

  constructor(information: ClusterInformation) {
    this.#nodes = information.status.nodes.map((node) => ({ ...node }));
    this.#tickets = [...information.status.tickets];
    this.#header = { ...information.header };
    this.#original = information;
  }

  /** Returns the cluster information with all changes so far. */
  result(): ClusterInformation {
    // The result shares the history lists, so later edits must copy them first.
    this.#mutable.clear();
    return {
      ...this.#original,
      header: { ...this.#header },
      status: { nodes: this.#nodes.map((node) => ({ ...node })), tickets: [...this.#tickets] },
    };
  }

  setHeader(name: string, value: string): void {
    this.#header[name] = value;
  }

  /** Finds or creates a node's state. If `id` is not given, it is looked up in the configuration. */
  node(name: string, id?: string): Editable<NodeState> {
    const found = this.#nodes.find((node) => node.name === name || (node.name === '' && node.id === id));
    if (found) return found;
    const configured = this.#original.configuration.nodes.find((node) => node.name === name);
    const made: Editable<NodeState> = {
      id: id ?? configured?.id ?? name,
      name,
      transientAttributes: [],
      resources: [],
    };
    this.#nodes.push(made);
    return made;
  }

  history(nodeName: string, resource: string): ResourceHistory | undefined {
    const node = this.#nodes.find(({ name }) => name === nodeName);
    if (node === undefined) return undefined;
    const { list, places } = this.#historiesOf(node);
    return list[places.get(resource) ?? -1];
  }

  /** Returns a node's mutable histories. The list is copied only once, because every history may get a result. */
  #historiesOf(node: Editable<NodeState>): MutableHistories {
    const known = this.#mutable.get(node);
    if (known !== undefined && known.list === node.resources) return known;
    const list = [...node.resources];
    const places = new Map<string, number>();
    for (const [index, { id }] of list.entries()) if (!places.has(id)) places.set(id, index);
    const own = { list, places };
    this.#mutable.set(node, own);
    node.resources = list;
    return own;
  }

  /** Returns `nowSeconds`, or a later time if needed to make a new result newer than all recorded ones. */
  timeAfter(nodeName: string, resource: string, nowSeconds: number): number {
    const times =
      this.history(nodeName, resource)?.operations.map(({ lastRcChange }) => lastRcChange ?? 0) ?? [];
    return Math.max(nowSeconds, ...times.map((time) => time + 1));
  }

  /** Adds a result to a history, replacing any earlier record with the same id. */
  record(
    nodeName: string,
    nodeId: string | undefined,
    resource: string,
    agent: HistoryAgent,
    operation: OperationRecord,
  ): void {
    const node = this.node(nodeName, nodeId);
    const { list, places } = this.#historiesOf(node);
    const index = places.get(resource) ?? list.length;
    const before = list[index];
    const { provider } = agent;
    // Any result explains an earlier exit.
    const { exited: _, ...kept }: ResourceHistory = before ?? {
      id: resource,
      class: agent.class,
      type: agent.type,
      ...(provider === undefined ? {} : { provider }),
      operations: [],
    };
    const history: ResourceHistory = {
      ...kept,
      operations: [...kept.operations.filter(({ id }) => id !== operation.id), operation],
    };
    list[index] = history;
    places.set(resource, index);
    node.hasHistory = true;
  }

  deleteHistory(nodeName: string, resource: string): void {
    const node = this.#nodes.find(({ name }) => name === nodeName);
    if (node) node.resources = node.resources.filter(({ id }) => id !== resource);
  }

  /** Removes the history, the transient attributes and all that the leader knows of a node that is down. */
  clearNode(nodeName: string): void {
    const node = this.#nodes.find(({ name }) => name === nodeName);
    if (!node) return;
    node.resources = [];
    node.transientAttributes = [];
    delete node.hasHistory;
    delete node.absence;
    delete node.restrictions;
    delete node.transientUtilization;
  }

  setTicket(id: string, change: Partial<TicketState>): void {
    const before = this.#tickets.find((ticket) => ticket.id === id);
    const after = { ...(before ?? { id }), ...change };
    this.#tickets = before
      ? this.#tickets.map((each) => (each === before ? after : each))
      : [...this.#tickets, after];
  }
}
