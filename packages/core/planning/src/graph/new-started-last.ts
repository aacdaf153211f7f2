import { newestRecord, type ReplicatedState, type ReportRegistry } from '@holdfast/cluster-state';
import { type ActionGraph, type GraphAction, OP_STATUS, ownershipSubject } from '@holdfast/model';

interface Sources {
  readonly state: Pick<ReplicatedState, 'retired' | 'owners' | 'members'>;
  readonly reports: ReportRegistry;
  /** Returns true for an instance that is known to have had an owner. Its recovery must not wait. */
  readonly hasRun: (instance: string) => boolean;
}

/**
 * Makes the first start of a resource follow the stops of deleted ones (rule 28). It may be the same service with
 * another name, agent and parameters, which nothing in the two definitions shows. A start that one of those stops waits
 * for is left as it is.
 */
export function withNewStartedLast(graph: ActionGraph, sources: Sources): ActionGraph {
  const { state, hasRun } = sources;
  if (state.retired.size === 0) return graph;
  const idsOf = (operation: string, matches: (instance: string) => boolean) =>
    graph.synapses.flatMap(({ action }) => {
      const isService = action.kind === 'resource' && action.resource?.class !== 'stonith';
      return isService && action.operation === operation && matches(action.resource?.id ?? '')
        ? action.id
        : [];
    });
  const stops = idsOf('stop', (instance) => isDeleted(sources, instance));
  const inputsOf = new Map(graph.synapses.map(({ action, inputs }) => [action.id, inputs]));
  const earlier = reachable(stops, (id) => inputsOf.get(id) ?? []);
  const starts = new Set(idsOf('start', (instance) => !hasRun(instance)).filter((id) => !earlier.has(id)));
  if (starts.size === 0) return graph;
  // A stop that has begun is in no graph. Its result causes the transition that has these starts.
  if (hasPendingStop(sources)) return without(graph, starts);
  return stops.length === 0 ? graph : ordered(graph, stops, starts);
}

function isDeleted({ state }: Sources, instance: string): boolean {
  return state.retired.get(ownershipSubject(instance).resource) !== undefined;
}

function hasPendingStop(sources: Sources): boolean {
  const { state, reports } = sources;
  return [...state.owners].some(
    ([instance, owners]) =>
      isDeleted(sources, instance) &&
      owners.some(({ node }) => {
        const history =
          state.members.get(node)?.status === 'admitted' && reports.get(node)?.histories.get(instance);
        const newest = history ? newestRecord(history) : undefined;
        return newest?.operation === 'stop' && newest.opStatus === OP_STATUS.pending;
      }),
  );
}

/** Orders two sets of actions through one pseudo action, which keeps the number of edges linear. */
function ordered(graph: ActionGraph, first: readonly number[], then: ReadonlySet<number>): ActionGraph {
  const id = 1 + graph.synapses.reduce((max, each) => Math.max(max, each.id, each.action.id), 0);
  const name = 'deleted_stopped';
  const action: GraphAction = {
    id,
    kind: 'pseudo',
    operation: name,
    operationKey: name,
    attributes: {},
    downed: [],
  };
  const synapses = graph.synapses.map((each) =>
    then.has(each.action.id) ? { ...each, inputs: [...each.inputs, id] } : each,
  );
  return { ...graph, synapses: [...synapses, { id, action, inputs: first }] };
}

/** Removes actions, and all that wait for them. */
function without(graph: ActionGraph, ids: Iterable<number>): ActionGraph {
  const edges = graph.synapses.flatMap(({ action, inputs }) =>
    inputs.map((input) => [input, action.id] as const),
  );
  const byInput = Map.groupBy(edges, ([input]) => input);
  const removed = reachable(ids, (id) => byInput.get(id)?.map(([, waiting]) => waiting) ?? []);
  return { ...graph, synapses: graph.synapses.filter(({ action }) => !removed.has(action.id)) };
}

function reachable(from: Iterable<number>, next: (id: number) => readonly number[]): Set<number> {
  const found = new Set(from);
  for (const id of found) for (const each of next(id)) found.add(each);
  return found;
}
