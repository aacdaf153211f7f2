import { INFINITY_SCORE } from '@holdfast/model';
import { FAILURE_SOURCES, type PolicyResult } from '@holdfast/policy-engine';

/** A copy that could not be stopped is no matter of trying again. */
const UNSTOPPED = 'stop failed';

/**
 * Resources that are to run and are left with no place, because each node that may run them has seen them fail, with
 * those nodes. Nodes that are down, or that something else forbids, do not count: a group member may run only where the
 * rest of its group is.
 */
export function exhaustedResources({ state, explanation }: PolicyResult): Record<string, string[]> {
  const unplaced = explanation.filter(({ nodes }) => !nodes.some(({ chosen }) => chosen));
  if (unplaced.length === 0) return {};
  const instances = new Map(state.allResources.map((each) => [each.id, each]));
  const found: Record<string, string[]> = {};
  for (const { resource, nodes } of unplaced) {
    const instance = instances.get(resource);
    if (!instance?.managed || instance.removed) continue;
    const available = nodes.filter(({ node }) => {
      const { online, unclean, shutdown, standby, maintenance } = state.nodesByName.get(node) ?? {};
      return online && !unclean && !shutdown && !standby && !maintenance;
    });
    const bans = available.map(({ node, contributions }) => ({
      node,
      sources: contributions.filter(({ score }) => score <= -INFINITY_SCORE).map(({ source }) => source),
    }));
    const left = bans.filter(({ sources }) => sources.every((source) => FAILURE_SOURCES.has(source)));
    const isOver = left.every(({ sources }) => sources.length > 0 && !sources.includes(UNSTOPPED));
    if (left.length > 0 && isOver) found[resource] = left.map(({ node }) => node);
  }
  return found;
}
