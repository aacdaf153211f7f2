import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

/** The node where a resource is active, and the number of such nodes. */
export interface ActiveNodes {
  readonly current: NodeInstance | undefined;
  readonly all: number;
  /** Number of active nodes that are online and clean. */
  readonly clean: number;
}

/**
 * Returns a primitive's current node and the number of nodes it is active on. The current node is the source of a
 * partial migration, else the first clean node if the resource does not require fencing, else the first node.
 */
export function activeNodes(resource: ResourceInstance): ActiveNodes {
  let current: NodeInstance | undefined;
  let clean = 0;
  const needsFencing = resource.needs === 'fencing' || resource.needs === 'unfencing';
  for (const node of resource.runningOn) {
    const isClean = node.online && !node.unclean;
    if (isClean) clean++;
    if (resource.partialMigrationSource !== undefined) {
      if (node === resource.partialMigrationSource) current = node;
    } else if (!needsFencing) {
      if (isClean && (current === undefined || !current.online || current.unclean)) current = node;
    }
    if (current === undefined) current = node;
  }
  return { current, all: resource.runningOn.length, clean };
}

/** Returns the node that a resource counts as active on. For a bundle, only its containers count. */
export function currentNode(resource: ResourceInstance): NodeInstance | undefined {
  if (resource.isBundle) {
    const containers = resource.bundle?.replicas.flatMap(({ container }) => container ?? []) ?? [];
    return containers
      .map(currentNode)
      .find((node) => node !== undefined && resource.runningOn.includes(node));
  }
  if (resource.runningOn.length === 0) return undefined;
  return activeNodes(resource).current;
}
