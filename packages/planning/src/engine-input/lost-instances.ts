import { type ClusterInformation, holdingSubject, isTrue } from '@holdfast/model';
import type { ClusterViewOptions } from './cluster-view.ts';
import { unattendedHistories } from './unattended-instances.ts';

/**
 * Adds the instances of clones with `notify=true` that lost nodes own, whose reports the leader has discarded. The
 * transition that fences such a node then notifies the other instances of the implied demotion and stop. Agents rely
 * on that: the replicas of `ocf:heartbeat:pgsql` and `mysql` prepare for a promotion only when told of a demotion.
 */
export function withLostInstances(
  input: ClusterInformation,
  { state, facts, fencing }: Pick<ClusterViewOptions, 'state' | 'facts' | 'fencing'>,
): ClusterInformation {
  const isLost = (name: string) => state.members.get(name)?.status === 'lost';
  if (!fencing || !input.status.nodes.some(({ id }) => isLost(id))) return input;
  const notifies = ({ id }: { readonly id: string }) => {
    const placed = facts.primitives.get(holdingSubject(id).resource);
    const [clone] = placed?.parents ?? [];
    return (
      placed?.exclusive === false && clone !== undefined && isTrue(facts.resolved.meta(clone).get('notify'))
    );
  };
  const nodes = input.status.nodes.map((node) =>
    isLost(node.id) && node.resources.length === 0
      ? { ...node, resources: unattendedHistories(state, facts, node.id).filter(notifies) }
      : node,
  );
  return { ...input, status: { ...input.status, nodes } };
}
