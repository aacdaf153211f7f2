import { INFINITY_SCORE } from '@holdfast/model';
import { FAILURE_SOURCES, type PolicyResult } from '@holdfast/policy-engine';

/** The ban source for a failed stop, which is never retried automatically. */
const STOP_FAILED = 'stop failed';

/**
 * Returns the resources that should run but have failed on every eligible node, each with those nodes. Nodes that are
 * down or banned for another reason are not eligible: a group member, for example, may run only with the rest of its
 * group.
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
    const eligible = bans.filter(({ sources }) => sources.every((source) => FAILURE_SOURCES.has(source)));
    const isExhausted = eligible.every(({ sources }) => sources.length > 0 && !sources.includes(STOP_FAILED));
    if (eligible.length > 0 && isExhausted) found[resource] = eligible.map(({ node }) => node);
  }
  return found;
}

/** Returns the instances that are not placed, and that a failure bars from a node. `isFinal` marks a failed stop. */
export function barredByFailure({ explanation }: PolicyResult): { id: string; isFinal: boolean }[] {
  return explanation.flatMap(({ resource, nodes }) => {
    const failures = nodes
      .flatMap(({ contributions }) => contributions)
      .filter(({ source, score }) => score <= -INFINITY_SCORE && FAILURE_SOURCES.has(source));
    if (failures.length === 0 || nodes.some(({ chosen }) => chosen)) return [];
    return { id: resource, isFinal: failures.some(({ source }) => source === STOP_FAILED) };
  });
}
