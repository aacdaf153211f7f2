import { type Bundle, integerOr, LIMITS } from '@holdfast/model';
import type { UnpackContext } from './unpack-context.ts';

/**
 * Returns a bundle's replica count: `replicas`, else `promoted-max`, else 1. The total over all bundles is capped,
 * because each replica may be a node and every resource stores data for every node.
 */
export function replicaCount(context: UnpackContext, bundle: Bundle): number {
  const known = context.replicaCounts.get(bundle.id);
  if (known !== undefined) return known;
  const { attributes } = bundle.container;
  const promotedMax = integerOr(attributes['promoted-max'] ?? attributes.masters, 0);
  const wanted = Math.max(1, integerOr(attributes.replicas, promotedMax > 0 ? promotedMax : 1));
  let left: number = LIMITS.replicasTogether;
  for (const made of context.replicaCounts.values()) left -= made;
  const count = Math.max(1, Math.min(wanted, left, LIMITS.replicas));
  context.replicaCounts.set(bundle.id, count);
  if (count < wanted) {
    context.state.warnings.push(`${bundle.id}: only ${count} of ${wanted} replicas are considered`);
  }
  return count;
}
