import { type Configuration, primitivesOf } from '@holdfast/model';
import type { ClusterViewOptions } from './cluster-view.ts';
import type { NodeRestriction } from './node-restrictions.ts';

/** Returns the drained node if all other hosts are gone, and it has resources with `guarantee=availability` to serve. */
export function lastDrainedNode({ drained, state, facts }: ClusterViewOptions): string | undefined {
  if (drained === undefined) return undefined;
  const others = [...state.members.values()].filter(({ name, witness }) => name !== drained && !witness);
  // A node that plans without a leader sees no other member, and has decided itself whether it is the last.
  const isLast = others.length > 0 && others.every(({ status, leaving }) => status !== 'admitted' || leaving);
  return isLast && [...facts.primitives.keys()].some((id) => facts.prefersAvailability(id))
    ? drained
    : undefined;
}

/** Keeps the exclusive resources off that node, which the policy engine does not see in standby. */
export function lastDrainedBans(
  { resources }: Configuration,
  sources: ClusterViewOptions,
): NodeRestriction[] {
  const node = lastDrainedNode(sources);
  if (node === undefined) return [];
  const { facts } = sources;
  // A ban would also keep the node from using a fence device.
  const mayRun = (id: string) =>
    facts.prefersAvailability(id) || facts.primitives.get(id)?.primitive.class === 'stonith';
  const exclusive = resources.filter((top) => !primitivesOf(top).some(({ id }) => mayRun(id)));
  return exclusive.map(({ id }) => ({ node, kind: 'ban', resource: id, reason: 'drained' }));
}
