import type { ActionGraph, ConfigurationFacts, GraphAction } from '@holdfast/model';
import { isProbe } from '@holdfast/transition';

/** Removes all actions but probes of the resources that the nodes manage themselves (rule 30). */
export function withoutLocalActions(graph: ActionGraph, facts: ConfigurationFacts): ActionGraph {
  const isLocal = (action: GraphAction) =>
    action.resource !== undefined && facts.prefersAvailability(action.resource.id) && !isProbe(action);
  const removed = new Set(
    graph.synapses.filter(({ action }) => isLocal(action)).map(({ action }) => action.id),
  );
  if (removed.size === 0) return graph;
  const synapses = graph.synapses
    .filter(({ action }) => !removed.has(action.id))
    .map((each) => ({ ...each, inputs: each.inputs.filter((id) => !removed.has(id)) }));
  return { ...graph, synapses: synapses.some(({ action }) => action.kind !== 'pseudo') ? synapses : [] };
}
