import { INFINITY_SCORE } from '@holdfast/model';
import type { Dependencies } from '../obstacles/dependencies.ts';
import type { Service } from '../obstacles/services.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { adjustScoreEverywhere } from '../steps/locations.ts';
import { isAvailable } from '../steps/node-available.ts';
import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';
import { colocationsOf } from './colocation-lists.ts';
import { hasRoomFor, mandatorySet } from './utilization.ts';

/** Limit on the services that are followed from one instance, since long chains would take quadratic time. */
const MAX_FOLLOWED = 100;

/** Records what each instance starts after, directly or not. */
export function noteOrderedProviders(state: ClusterState, dependencies: Dependencies): void {
  for (const service of dependencies.services) {
    if (service.isRole) continue;
    const providers = singleProvidersOf(service, dependencies);
    if (providers.length > 0) state.orderedProviders.set(service.instance, providers);
  }
}

/** Clones are followed but not returned, because they have other nodes. */
function singleProvidersOf(first: Service, dependencies: Dependencies): ResourceInstance[] {
  const followed = new Set([first]);
  const found = new Set<ResourceInstance>();
  for (const service of followed)
    for (const { provider, kind, needsPromoted } of dependencies.of(service)) {
      if (kind !== 'order' && kind !== 'colocation') continue;
      const services = dependencies.servicesOf(provider, needsPromoted);
      if (!provider.top(true).isCollective) found.add(provider);
      // The instances of a clone all have the same dependencies.
      for (const each of provider.isCollective ? services.slice(0, 1) : services)
        if (followed.size < MAX_FOLLOWED) followed.add(each);
    }
  return [...found];
}

/** Returns the resources in the order of their priority, but each after those that it starts after. */
export function providersFirst({ resources, orderedProviders }: ClusterState): ReadonlySet<ResourceInstance> {
  const sorted = new Set<ResourceInstance>();
  const seen = new Set<ResourceInstance>();
  for (const resource of resources) {
    // The assignment of a resource begins with those of its colocation primaries.
    const together = new Set([resource]);
    for (const each of together) {
      if (seen.has(each)) continue;
      seen.add(each);
      for (const part of [each, ...each.children])
        for (const { primary } of part.colocations) together.add(primary.top());
    }
    for (const instance of [...together].toReversed().flatMap((each) => each.primitives()))
      for (const provider of orderedProviders.get(instance)?.toReversed() ?? []) sorted.add(provider.top());
    sorted.add(resource);
  }
  return sorted;
}

/** Returns something that an instance starts after, and that the assignment has given no node. */
export function unplacedProvider(
  state: ClusterState,
  instance: ResourceInstance,
): ResourceInstance | undefined {
  return state.orderedProviders
    .get(instance)
    ?.find((provider) =>
      provider.primitives().some((each) => each.managed && each.assigned && !each.assignedTo),
    );
}

/** Keeps a resource from holding capacity while it cannot start. */
export function banWithoutProvider(state: ClusterState, resource: ResourceInstance): void {
  const provider = state.stranded.has(resource.id) ? unplacedProvider(state, resource) : undefined;
  if (provider === undefined) return;
  const source = `${DESCRIBED_SOURCE}it depends on ${provider.id}, which no node can take`;
  adjustScoreEverywhere(state, resource, -INFINITY_SCORE, source);
}

/**
 * Returns whether the bans of its dependents would draw a resource from a node with room for it to nodes that are too
 * small, either for the resource itself or for each banned dependent together with what that must run with.
 */
export function isDrawnInVain(state: ClusterState, resource: ResourceInstance, merged: NodeTable): boolean {
  const isUsable = (table: NodeTable, node: NodeInstance) =>
    table.has(node.index) && table.score(node.index) >= 0 && isAvailable(node);
  const left = state.nodes.filter((node) => isUsable(merged, node));
  const given = state.nodes.filter(
    (node) =>
      isUsable(resource.allowed, node) && !isUsable(merged, node) && hasRoomFor(state, node, [resource]),
  );
  if (given.length === 0) return false;
  const banned = [...mandatorySet(state, resource)].filter(
    ({ assigned, allowed }) =>
      !assigned && given.some(({ index }) => allowed.score(index) <= -INFINITY_SCORE),
  );
  const stacks = banned.length === 0 ? [[resource]] : banned.slice(0, MAX_FOLLOWED).map(stackOf);
  return !stacks.some((stack) => left.some((node) => hasRoomFor(state, node, [resource, ...stack])));
}

/** Returns a resource with all that it must run with. Of a group, only the first member is certain to run. */
function stackOf(resource: ResourceInstance): ResourceInstance[] {
  const stack = new Set(resource.primitives().slice(0, 1));
  for (const each of stack)
    for (const { primary, score } of colocationsOf(each))
      if (score >= INFINITY_SCORE && !primary.isCollective)
        for (const part of primary.primitives()) stack.add(part);
  return [...stack];
}
