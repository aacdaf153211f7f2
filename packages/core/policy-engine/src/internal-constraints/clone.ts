import type { ClusterState } from '../state/cluster-state.ts';
import { instanceNumber } from '../state/instance-number.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { orderResources } from '../steps/add-ordering.ts';
import { constrainGroup } from './group.ts';
import { constrainPrimitive } from './primitive.ts';

/**
 * Adds a clone's internal orderings. It stops before it starts, and its pseudo-actions surround the actions of its
 * instances. In an ordered clone, each instance starts after all earlier instances and stops before them. A promotable
 * clone also demotes before it stops and starts before it promotes.
 */
export function constrainClone(state: ClusterState, clone: ResourceInstance): void {
  orderResources(state, clone, 'stopped', clone, 'start', OrderFlag.ordered);
  orderResources(state, clone, 'start', clone, 'running', OrderFlag.unrunnableFirstBlocks);
  orderResources(state, clone, 'stop', clone, 'stopped', OrderFlag.unrunnableFirstBlocks);
  if (clone.promotable) {
    orderResources(state, clone, 'demoted', clone, 'stop', OrderFlag.ordered);
    orderResources(state, clone, 'running', clone, 'promote', OrderFlag.unrunnableFirstBlocks);
  }
  const ordered = clone.clone?.ordered === true;
  if (ordered) clone.children.sort((a, b) => instanceNumber(a) - instanceNumber(b));
  clone.children.forEach((instance, position) => {
    if (instance.isGroup) constrainGroup(state, instance);
    else constrainPrimitive(state, instance);
    orderResources(
      state,
      clone,
      'start',
      instance,
      'start',
      OrderFlag.unrunnableFirstBlocks | OrderFlag.thenImpliesFirstGraphed,
    );
    orderResources(state, instance, 'start', clone, 'running', OrderFlag.firstImpliesThenGraphed);
    const earlier = ordered ? clone.children.slice(0, position) : [];
    for (const other of earlier) orderResources(state, other, 'start', instance, 'start', OrderFlag.ordered);
    orderResources(state, clone, 'stop', instance, 'stop', OrderFlag.thenImpliesFirstGraphed);
    orderResources(state, instance, 'stop', clone, 'stopped', OrderFlag.firstImpliesThenGraphed);
    for (const other of earlier) orderResources(state, instance, 'stop', other, 'stop', OrderFlag.ordered);
  });
  if (clone.promotable) constrainPromotable(state, clone);
}

function constrainPromotable(state: ClusterState, clone: ResourceInstance): void {
  const ordered = clone.clone?.ordered === true;
  orderResources(state, clone, 'demote', clone, 'demoted', OrderFlag.ordered);
  orderResources(state, clone, 'demoted', clone, 'promote', OrderFlag.ordered);
  orderResources(state, clone, 'stopped', clone, 'promote', OrderFlag.ordered);
  orderResources(state, clone, 'demoted', clone, 'start', OrderFlag.ordered);
  clone.children.forEach((instance, position) => {
    // When an instance is promoted again, its demote comes first, whatever happens in between.
    orderResources(state, instance, 'demote', instance, 'promote', OrderFlag.ordered);
    orderResources(state, clone, 'promote', instance, 'promote', OrderFlag.thenImpliesFirstGraphed);
    orderResources(state, instance, 'promote', clone, 'promoted', OrderFlag.firstImpliesThenGraphed);
    orderResources(state, clone, 'demote', instance, 'demote', OrderFlag.thenImpliesFirstGraphed);
    orderResources(state, instance, 'demote', clone, 'demoted', OrderFlag.firstImpliesThenGraphed);
    const previous = clone.children[position - 1];
    if (ordered && previous) {
      orderResources(state, previous, 'promote', instance, 'promote', OrderFlag.ordered);
      orderResources(state, instance, 'demote', previous, 'demote', OrderFlag.ordered);
    }
  });
}
