import { type ActionGraph, type GraphAction, INFINITY_SCORE } from '@holdfast/model';

/** Returns the `migrate_to` action of an instance, if the graph has one. */
export function migrateToIn(
  { synapses }: ActionGraph,
  instance: string | undefined,
): GraphAction | undefined {
  return synapses.find(({ action }) => action.operation === 'migrate_to' && action.resource?.id === instance)
    ?.action;
}

/** Returns the names of the stops and demotions on the source that wait for the migration of an instance. */
export function stopsAfter(graph: ActionGraph, instance: string): string[] {
  const migration = migrateToIn(graph, instance);
  if (!migration) return [];
  const later = withSuccessors(graph, [migration]);
  return graph.synapses
    .map(({ action }) => action)
    .filter(
      ({ id, operation, onNode }) =>
        later.has(id) && onNode === migration.onNode && /^(stop|demote)$/.test(operation),
    )
    .map(nameOf);
}

/** Returns the graph without the named stops and all that waits for them. A stop that ends a migration is kept. */
export function withoutStops(graph: ActionGraph, names: ReadonlySet<string>): ActionGraph {
  const stops = graph.synapses
    .map(({ action }) => action)
    .filter((action) => names.has(nameOf(action)) && !migrateToIn(graph, action.resource?.id));
  const dropped = withSuccessors(graph, stops);
  return { ...graph, synapses: graph.synapses.filter(({ action }) => !dropped.has(action.id)) };
}

function nameOf({ operation, resource, onNode }: GraphAction): string {
  return `${operation} ${resource?.id} ${onNode}`;
}

/** Returns the ids of the actions and of all that depend on them. */
function withSuccessors({ synapses }: ActionGraph, actions: readonly GraphAction[]): Set<number> {
  const edges = synapses.flatMap(({ action, inputs }) => inputs.map((input) => ({ input, id: action.id })));
  const successors = Map.groupBy(edges, ({ input }) => input);
  const found = new Set(actions.map(({ id }) => id));
  for (const id of found) for (const next of successors.get(id) ?? []) found.add(next.id);
  return found;
}

/** Returns the graph with the steps after `migrate_to` exempt from aborts, so that no migration is left half done. */
export function withMigrationsCompleted(graph: ActionGraph): ActionGraph {
  const sources = new Map<string | undefined, string | undefined>();
  for (const { action } of graph.synapses)
    if (action.operation === 'migrate_from')
      sources.set(action.resource?.id, action.attributes.CRM_meta_migrate_source);
  if (sources.size === 0) return graph;
  const completes = ({ operation, resource, onNode }: GraphAction): boolean =>
    operation === 'migrate_from' ||
    (operation === 'stop' && onNode !== undefined && sources.get(resource?.id) === onNode);
  const synapses = graph.synapses.map((synapse) =>
    completes(synapse.action) ? { ...synapse, priority: INFINITY_SCORE } : synapse,
  );
  return { ...graph, synapses };
}
