import { mayBeRenamedTo, type ReplicatedState, serviceKeys } from '@holdfast/cluster-state';
import { type ActionGraph, type ConfigurationFacts, ownershipSubject, type Synapse } from '@holdfast/model';
import { executingNode, isProbe } from '@holdfast/transition';

/**
 * Orders the probe of a possibly renamed resource after the stop under its old name. An earlier probe would find the
 * old instance, whose disappearance a moment later would look like a failure.
 */
export function withRenamedProbedLast(
  graph: ActionGraph,
  { retired, configuration }: Pick<ReplicatedState, 'retired' | 'configuration'>,
  facts: ConfigurationFacts,
): ActionGraph {
  if (retired.size === 0) return graph;
  const stops = graph.synapses.filter(
    ({ action }) => action.operation === 'stop' && retired.get(subjectOf(action)) !== undefined,
  );
  if (stops.length === 0) return graph;
  const byId = new Map(graph.synapses.map((synapse) => [synapse.action.id, synapse]));
  const synapses = graph.synapses.map((synapse) => {
    const { action } = synapse;
    const renamed = isProbe(action) ? facts.definitionOf(subjectOf(action)) : undefined;
    if (renamed === undefined) return synapse;
    const keys = serviceKeys(configuration.configuration, renamed.id);
    const before = stops.filter((stop) => {
      const old = retired.get(subjectOf(stop.action));
      const isHere = executingNode(stop.action) === executingNode(action);
      return isHere && old && mayBeRenamedTo(old, renamed.id, keys) && !dependsOn(byId, stop, action.id);
    });
    if (before.length === 0) return synapse;
    const inputs = [...new Set([...synapse.inputs, ...before.map((stop) => stop.action.id)])];
    const later = { ...synapse, inputs };
    // Update the index, so that two resources that swapped names do not wait for each other.
    byId.set(action.id, later);
    return later;
  });
  return { ...graph, synapses };
}

function subjectOf({ resource }: Synapse['action']): string {
  return resource === undefined ? '' : ownershipSubject(resource.id).resource;
}

/** Returns true if an action waits for another one, directly or transitively. */
export function dependsOn(byId: ReadonlyMap<number, Synapse>, { inputs }: Synapse, id: number): boolean {
  const seen = new Set(inputs);
  for (const input of seen) for (const next of byId.get(input)?.inputs ?? []) seen.add(next);
  return seen.has(id);
}
