import type { ActionGraph } from '@holdfast/model';
import { unpackCluster } from '@holdfast/policy-engine';
import { playGraph, type Simulation } from '@holdfast/what-if';
import { parseActionGraph } from '../../../packages/shared/formats/test/parse-action-graph.ts';
import type { Property } from './properties.ts';

/**
 * Returns the violations of a property in Pacemaker's graph, executed in the same simulation as Holdfast's. A violation
 * is tolerated only if Pacemaker has it with the same actions or resources. The known causes are:
 *
 * - multiply active resource: it is blocked after a failed stop, or unmanaged, and so is not stopped;
 * - mandatory colocation: the primary is unmanaged, or its move is blocked after the dependent was assigned;
 * - non-empty second transition: the simulation does not update digests or delete fail counts and histories, so
 *   restarts and deletes recur; nodes that come up during a transition are probed only in the next one; starts that
 *   waited for fencing or for another stop happen only in the next one;
 * - transitions that do not settle: the causes of a non-empty second transition, repeated indefinitely.
 */
function pacemakerViolations(property: Property, ours: Simulation, graph: ActionGraph): string[] {
  const { nowSeconds, input } = ours;
  const playback = playGraph(graph, input, { nowSeconds, failures: [] });
  const revised = unpackCluster(playback.information, {
    nowSeconds,
    pacemakerCompatible: ours.current.pacemakerCompatible,
  });
  return property.check({ ...ours, result: { ...ours.result, graph }, playback, revised });
}

/** Returns the violations that Holdfast has and Pacemaker does not. */
export function ownViolations(property: Property, ours: Simulation, graphText: string): string[] {
  const found = property.check(ours);
  if (found.length === 0) return [];
  const theirs = new Set(pacemakerViolations(property, ours, parseActionGraph(graphText)));
  return found.filter((each) => !theirs.has(each));
}
