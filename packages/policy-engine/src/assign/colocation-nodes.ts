import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

/** The value by which two nodes count as one place. */
export function placeOf(node: NodeInstance, colocation: Colocation | undefined): string | undefined {
  const attribute = colocation?.nodeAttribute;
  return attribute === undefined ? node.place : node.attributes.get(attribute);
}

/**
 * The same, for a resource whose attributes may live on the host of its container. What is inside a bundle is where its
 * container is. For anything else a replica is no such place, even where the configuration lists it as a node.
 */
export function placeFor(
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

/** True if it says so itself, or what is inside the bundle to which it belongs does. */
function keepsAttributesOnHost({ meta, replica }: ResourceInstance): boolean {
  const target =
    meta.get('container-attribute-target') ?? replica?.child?.meta.get('container-attribute-target');
  return target === 'host';
}

/** True for the resource inside a bundle, and for its instances. */
function isInside(resource: ResourceInstance): boolean {
  return resource.top() === resource.top(true).bundle?.child;
}

/** The node a guest node is going to live on, as far as that is known. */
export function hostOf(node: NodeInstance): NodeInstance | undefined {
  return node.connection?.launcher?.assignedTo;
}

export function samePlace(a: string | undefined, b: string | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && a.toLowerCase() === b.toLowerCase());
}

/**
 * Bans the dependent from all nodes but the given ones; optionally adds the scores found there. Where the primary is
 * against its wish (it is not managed), only its being there counts. Unlike elsewhere it has to be the same node,
 * whatever node attribute the colocation names.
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
