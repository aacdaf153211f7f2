import { isLimited, type ReadOnlyNode, type ReportRegistry } from '@holdfast/cluster-state';
import { type ActionGraph, type GraphAction, ownershipSubject } from '@holdfast/model';
import { executingNode, isProbe } from '@holdfast/transition';
import type { TrackedInstances } from './tracked-instances.ts';

/**
 * Returns the nodes that have rejoined without resources and are still being probed, provided that other nodes are
 * ready. A probe may be slow or hang, and nothing starts on a node until all its probes have finished (rule 6).
 * Meanwhile, resources being recovered or moved must go elsewhere or stay where they are.
 */
export function nodesBeingProbed({ replica }: ReadOnlyNode, reports: ReportRegistry): readonly string[] {
  const all = [...replica.state.members.values()].filter(
    ({ status, witness }) => status === 'admitted' && !witness,
  );
  const unprobed = all.filter(({ probed }) => !probed);
  if (unprobed.length === 0 || unprobed.length === all.length) return [];
  const owners = new Set([...replica.state.owners.values()].flat().map(({ node }) => node));
  return unprobed
    .filter(({ name, incarnation }) => {
      const histories = reports.current(name, incarnation)?.histories;
      if (histories === undefined || owners.has(name)) return false;
      return [...histories.values()].every(({ copy }) => copy === undefined);
    })
    .map(({ name }) => name);
}

/**
 * Returns true if actions on other nodes need not wait for this probe of a rejoined node. They need not if any instance
 * that the probe finds was already running alongside the managed one, or is one of many.
 */
export function isNonBlockingProbe(
  { replica }: ReadOnlyNode,
  { tracked, reports }: { tracked: TrackedInstances; reports: ReportRegistry },
  action: GraphAction,
): boolean {
  const member = executingNode(action);
  const { resource } = action;
  if (!resource || !isProbe(action) || replica.state.members.get(member)?.probed !== false) return false;
  const role = replica.facts.promotedRole(resource.id);
  if (
    role !== undefined &&
    isLimited(replica.state, replica.facts, role) &&
    !tracked.wasOwnedElsewhere(member, role)
  )
    return false;
  if (replica.facts.isExclusive(resource.id)) return tracked.wasOwnedElsewhere(member, resource.id);
  // Unless the host has booted, the probe may find an instance that survived a daemon restart and counts against
  // clone-max.
  const entry = reports.get(member);
  const hasBooted = entry !== undefined && entry.bootSince === entry.incarnation;
  return hasBooted || replica.facts.runsEverywhere(ownershipSubject(resource.id).resource);
}

/** Returns the graph without the edges that make actions on other nodes wait for the selected probes. */
export function withoutProbeWaits(graph: ActionGraph, isFree: (action: GraphAction) => boolean): ActionGraph {
  const probeNodes = new Map<number, string>();
  for (const { action } of graph.synapses)
    if (isFree(action)) probeNodes.set(action.id, executingNode(action));
  if (probeNodes.size === 0) return graph;
  const synapses = graph.synapses.map((synapse) => {
    const { action, inputs } = synapse;
    const node = executingNode(action);
    const left = inputs.filter((input) => {
      const probed = probeNodes.get(input);
      return probed === undefined || probed === node;
    });
    return left.length === inputs.length ? synapse : { ...synapse, inputs: left };
  });
  return { ...graph, synapses };
}
