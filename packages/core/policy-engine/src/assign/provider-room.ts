import { INFINITY_SCORE } from '@holdfast/model';
import type { Dependencies } from '../obstacles/dependencies.ts';
import { isDisabled, mayRunOn, type Service } from '../obstacles/services.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { isAvailable } from '../steps/node-available.ts';
import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';
import { colocationsOf } from './colocation-lists.ts';
import { hasRoomFor, mandatorySet } from './utilization.ts';

/** Limit on the services that are followed from one instance, since long chains would take quadratic time. */
const MAX_FOLLOWED = 100;

/** Records what each instance that needs capacity starts after, directly or not. */
export function noteOrderedProviders(state: ClusterState, dependencies: Dependencies): void {
  for (const service of dependencies.services) {
    if (service.isRole || service.instance.utilization.size === 0) continue;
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

/** Bans a resource from the last node with room for something that it starts after. Neither would run otherwise. */
export function leaveRoomForProviders(state: ClusterState, resource: ResourceInstance): void {
  for (const provider of state.orderedProviders.get(resource) ?? []) {
    const parts = provider.primitives().map((instance) => ({ instance, isRole: false }));
    const isOpen = parts.every(
      (each) => each.instance.managed && !each.instance.assigned && !isDisabled(each),
    );
    if (!isOpen || (provider.isGroup && !provider.isCollocated)) continue;
    const [last, ...others] = state.nodes.filter(
      (node) =>
        parts.slice(0, 1).every((each) => mayRunOn(each, node)) && hasRoomFor(state, node, [provider]),
    );
    if (last === undefined || others.length > 0 || !resource.allowed.has(last.index)) continue;
    if (!hasRoomFor(state, last, [provider, resource]))
      resource.allowed.set(
        last.index,
        -INFINITY_SCORE,
        `${DESCRIBED_SOURCE}${provider.id} needs its capacity`,
      );
  }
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
