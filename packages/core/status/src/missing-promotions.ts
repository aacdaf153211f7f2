import { parseScore, plainValue } from '@holdfast/model';
import type { InstanceState } from '@holdfast/policy-engine';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { InstancesByResource } from './resource-state-cache.ts';
import type { StatusView } from './status-view.ts';

type AttributeLookup = (node: string) => Readonly<Record<string, string>>;

/**
 * Returns a warning for each running promotable resource that cannot be promoted anywhere, because its agent has set no
 * promotion score or only negative ones.
 */
export function missingPromotions(
  { replica }: StatusView,
  instances: InstancesByResource,
  attributesOf: AttributeLookup,
): StatusWarning[] {
  const { nodes } = replica.state.configuration.configuration;
  const stored = (node: string, name: string) =>
    plainValue(nodes.find((each) => each.name === node)?.attributes ?? [], name);
  return [...instances].flatMap(([resource, resourceInstances]) => {
    const active = resourceInstances.filter(({ node }) => node !== null);
    if (!active.some(({ role }) => role === 'Unpromoted') || !active.every(isAtRest)) return [];
    const scores = active.flatMap(({ node, id }) => {
      const names = [`master-${resource}`, `master-${id}`];
      const values = names.map((name) => attributesOf(node ?? '')[name] ?? stored(node ?? '', name));
      const value = values.find((each) => each !== undefined);
      return value === undefined ? [] : [{ node, value }];
    });
    if (scores.some(({ value }) => (parseScore(value) ?? 0) >= 0)) return [];
    const list = scores.map(({ node, value }) => `${value} on ${node}`).join(', ');
    const cause =
      scores.length === 0
        ? 'its agent has set no promotion score on any node'
        : `its agent does not allow promotion on any node (promotion scores: ${list})`;
    const text = `No instance of ${resource} is promoted: ${cause}.`;
    return [statusWarning('NO_PROMOTION_SCORE', text, { resources: [resource], cause })];
  });
}

function isAtRest({ role, pending, disabled }: InstanceState): boolean {
  return role === 'Unpromoted' && pending === null && !disabled;
}
