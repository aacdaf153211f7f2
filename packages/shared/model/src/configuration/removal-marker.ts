import { primitivesOf } from './primitives-of.ts';
import type { Resource } from './resource.ts';

/** Returns the id of the meta block that the leader adds to a deleted resource so that the policy engine stops it. */
export function removalMarkerId(resource: string): string {
  return `${resource}-holdfast-removed`;
}

/** Returns the ids of the primitives that were deleted and are kept only until they have stopped. */
export function removedPrimitives(resources: readonly Resource[]): ReadonlySet<string> {
  const removed = resources
    .flatMap(primitivesOf)
    .filter(({ id, meta }) => meta.some((block) => block.id === removalMarkerId(id)));
  return new Set(removed.map(({ id }) => id));
}
