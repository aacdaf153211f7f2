import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

/** Returns the value that a colocation compares nodes by: its `node-attribute`, or the node name. */
function placeOf(node: NodeInstance, colocation: Colocation | undefined): string | undefined {
  const attribute = colocation?.nodeAttribute;
  return attribute === undefined ? node.colocationKey : node.attributes.get(attribute);
}

/**
 * Returns the value that a colocation compares nodes by, for one resource. A bundled resource, or one with
 * `container-attribute-target=host`, uses the value of the container's host. For other resources a replica does not
 * match its host, even if it is listed in the node configuration.
 */
export function colocationKeyFor(
  node: NodeInstance,
  colocation: Colocation | undefined,
  resource: ResourceInstance,
): string | undefined {
  const isOnHost =
    (node.bundleNode && isInside(resource)) || (node.isGuest && keepsAttributesOnHost(resource));
  if (!isOnHost) return placeOf(node, colocation);
  const host = hostOf(node);
  return host === undefined ? undefined : placeOf(host, colocation);
}

/** Returns whether the resource, or its replica's bundled resource, keeps node attributes on the host. */
function keepsAttributesOnHost({ meta, replica }: ResourceInstance): boolean {
  const target =
    meta.get('container-attribute-target') ?? replica?.child?.meta.get('container-attribute-target');
  return target === 'host';
}

function isInside(resource: ResourceInstance): boolean {
  return resource.top() === resource.top(true).bundle?.child;
}

/** Returns the node that a guest node's container is assigned to, if any. */
export function hostOf(node: NodeInstance): NodeInstance | undefined {
  return node.connection?.launcher?.assignedTo;
}

export function sameColocationKey(a: string | undefined, b: string | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && a.toLowerCase() === b.toLowerCase());
}

/**
 * Bans the dependent from all nodes except the given ones, and optionally adds their scores. A score of -INFINITY is
 * not added, because an unmanaged primary may be on a node that it is banned from. Nodes are matched by identity, not
 * by the colocation's `node-attribute`.
 */
export function intersectNodes(
  state: ClusterState,
  dependent: ResourceInstance,
  colocation: Colocation,
  nodes: readonly { readonly node: NodeInstance; readonly score: number }[],
  mergeScores: boolean,
): void {
  const scores = new Map<NodeInstance, number>();
  for (const { node, score } of nodes) if (!scores.has(node)) scores.set(node, score);
  for (const node of state.nodes) {
    if (!dependent.allowed.has(node.index)) continue;
    const score = scores.get(node);
    if (score === undefined) dependent.allowed.set(node.index, -INFINITY_SCORE, colocation.id);
    else if (mergeScores && score > -INFINITY_SCORE) dependent.allowed.add(node.index, score, colocation.id);
  }
}
