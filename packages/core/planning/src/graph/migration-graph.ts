import { type ActionGraph, type GraphAction, INFINITY_SCORE } from '@holdfast/model';

/** Returns the `migrate_to` action of an instance, if the graph has one. */
export function migrateToIn(
  { synapses }: ActionGraph,
  instance: string | undefined,
): GraphAction | undefined {
  return synapses.find(({ action }) => action.operation === 'migrate_to' && action.resource?.id === instance)
    ?.action;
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
