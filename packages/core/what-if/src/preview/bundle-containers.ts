import type { ClusterState } from '@holdfast/policy-engine';
import type { InactiveResource } from './sort-causes-first.ts';

/** Returns the ids of a bundle's containers. Any other resource has none. */
export function containersOf(state: ClusterState, id: string): string[] {
  const replicas = state.allResources.find((each) => each.id === id)?.bundle?.replicas ?? [];
  return replicas.flatMap(({ container }) => (container ? [container.id] : []));
}

/**
 * Replaces the inactive containers and addresses of each bundle with the bundle itself. As with a clone, the bundle is
 * inactive only if none of its replicas is active.
 */
export function withWholeBundles(
  inactive: readonly InactiveResource[],
  state: ClusterState,
): InactiveResource[] {
  const names = new Set(inactive.map(({ resource }) => resource));
  const replicas = new Map(
    state.allResources.flatMap(({ id, replica }) =>
      replica && !replica.child ? [[id, replica] as const] : [],
    ),
  );
  return inactive.flatMap((each) => {
    const bundle = replicas.get(each.resource)?.bundle;
    if (bundle === undefined) return [each];
    const containers = containersOf(state, bundle.id);
    const isDown = containers[0] === each.resource && containers.every((id) => names.has(id));
    return isDown ? [{ ...each, resource: bundle.id }] : [];
  });
}
