import { INFINITY_SCORE } from '@holdfast/model';
import type { Dependencies } from '../obstacles/dependencies.ts';
import { isDisabled, mayRunOn } from '../obstacles/services.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';
import { hasRoomFor } from './utilization.ts';

/** Records what each instance that needs capacity starts after. Clones are left out, because they have other nodes. */
export function noteOrderedProviders(state: ClusterState, dependencies: Dependencies): void {
  for (const service of dependencies.services) {
    if (service.isRole || service.instance.utilization.size === 0) continue;
    const ordered = dependencies.of(service).filter(({ kind }) => kind === 'order');
    const providers = ordered.map(({ provider }) => provider).filter((each) => !each.top(true).isCollective);
    if (providers.length > 0) state.orderedProviders.set(service.instance, providers);
  }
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
