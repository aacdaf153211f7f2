import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { constrainBundle } from './bundle.ts';
import { constrainClone } from './clone.ts';
import { constrainGroup } from './group.ts';
import { constrainPrimitive } from './primitive.ts';

/** Adds the implicit orderings and colocations that follow from each resource's kind. */
export function createInternalConstraints(state: ClusterState): void {
  for (const resource of state.resources) constrain(state, resource);
}

function constrain(state: ClusterState, resource: ResourceInstance): void {
  switch (resource.kind) {
    case 'primitive':
      constrainPrimitive(state, resource);
      return;
    case 'group':
      constrainGroup(state, resource);
      return;
    case 'clone':
      constrainClone(state, resource);
      return;
    case 'bundle':
      constrainBundle(state, resource);
  }
}
