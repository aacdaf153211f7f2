import type { ReplicatedState, ReportRegistry } from '@holdfast/cluster-state';
import { type ActionGraph, ownershipSubject } from '@holdfast/model';
import { executingNode, isProbe } from '@holdfast/transition';
import { ResourceFamilies } from './independent-part.ts';
import { dependsOn } from './renamed-probed-last.ts';

/**
 * Makes the stops, demotions and migrations related to an owned instance wait for its probe. After a daemon restart the
 * policy engine assumes that the instance is stopped, and would stop its dependents. A probe that finds it running
 * aborts the transition before that happens.
 *
 * The engine would also move unrelated resources to a restarted node, because it seems idle. Their stops wait for just
 * one of its probes, which is enough to abort the transition.
 */
export function withOwnedProbedFirst(
  graph: ActionGraph,
  { ownershipRecords, members, configuration }: ReplicatedState,
  reports: ReportRegistry,
): ActionGraph {
  const probes = graph.synapses.filter(
    ({ action }) =>
      isProbe(action) &&
      action.resource !== undefined &&
      ownershipRecords.wasGranted(ownershipSubject(action.resource.id).resource, executingNode(action), 0),
  );
  if (probes.length === 0) return graph;
  const families = new ResourceFamilies(configuration.configuration);
  const byFamily = Map.groupBy(probes, ({ action }) => families.of(action.resource?.id ?? ''));
  byFamily.delete(undefined);
  const hasRestarted = (node: string) => {
    const entry = reports.get(node);
    return members.get(node)?.probed === false && entry?.bootSince !== entry?.incarnation;
  };
  const early = probes.filter(
    ({ action, inputs }) => inputs.length === 0 && hasRestarted(executingNode(action)),
  );
  const onePerNode = [...Map.groupBy(early, ({ action }) => executingNode(action)).values()].flatMap((all) =>
    all.slice(0, 1),
  );
  const byId = new Map(graph.synapses.map((synapse) => [synapse.action.id, synapse]));
  const synapses = graph.synapses.map((synapse) => {
    const { action } = synapse;
    if (action.resource === undefined || !/^(stop|demote|migrate_to|notify)$/.test(action.operation))
      return synapse;
    const first = (byFamily.get(families.of(action.resource.id)) ?? [])
      .filter((probe) => !dependsOn(byId, probe, action.id))
      .concat(action.kind === 'resource' && action.operation !== 'notify' ? onePerNode : [])
      .map((probe) => probe.action.id);
    if (first.length === 0) return synapse;
    const later = { ...synapse, inputs: [...new Set([...synapse.inputs, ...first])] };
    byId.set(action.id, later);
    return later;
  });
  return { ...graph, synapses };
}
