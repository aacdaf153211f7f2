import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

/** An entry of a node's `delayedStarts` that keeps a clone instance off that node. */
export interface DelayedInstance {
  readonly node: NodeInstance;
  readonly instance: string;
  /** The instance of a unique clone, or the whole of an anonymous one. */
  readonly banned: ResourceInstance;
}

/**
 * Returns whether the node's `delayedStarts` keep a resource outside a clone from starting there. The resource keeps
 * its assignment, so nothing moves because of the delay. A move from another node is not delayed.
 */
export function isStartDelayed(resource: ResourceInstance, node: NodeInstance): boolean {
  if (!node.status?.delayedStarts?.includes(resource.id) || resource.top().isClone) return false;
  return resource.runningOn.every((each) => each === node) && !isLeftAlone(resource, node);
}

/**
 * Returns the delays that concern clones. They act as bans, so that the promoted role and the colocated resources go to
 * the other instances.
 */
export function delayedInstances({ nodes, allResources }: ClusterState): DelayedInstance[] {
  return nodes.flatMap((node) =>
    (node.status?.delayedStarts ?? []).flatMap((instance) => {
      const all = allResources.filter(
        ({ unique, id, configured }) => (unique ? id : configured.id) === instance,
      );
      const [first] = all;
      if (!first?.top().isClone || all.some((each) => isLeftAlone(each, node))) return [];
      return { node, instance, banned: first.unique ? first : first.top() };
    }),
  );
}

/**
 * Returns whether no restart is needed, as after a failure with `on-fail=ignore` or `demote`, or whether a delay would
 * postpone the failover that `migration-threshold` brings about.
 */
function isLeftAlone(resource: ResourceInstance, node: NodeInstance): boolean {
  const hasThreshold = resource.migrationThreshold > 0 && resource.migrationThreshold < INFINITY_SCORE;
  if (!resource.managed || resource.startPending || hasThreshold) return true;
  return resource.runningOn.includes(node) && !(resource.failed && resource.stopByFailure);
}
