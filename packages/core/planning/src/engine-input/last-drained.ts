import { type ClusterInformation, primitivesOf } from '@holdfast/model';
import type { ClusterViewOptions } from './cluster-view.ts';
import { ban, withConstraints } from './with-constraints.ts';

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
export function withLastDrainedBans(
  input: ClusterInformation,
  sources: ClusterViewOptions,
): ClusterInformation {
  const node = lastDrainedNode(sources);
  if (node === undefined) return input;
  const { facts } = sources;
  // A ban would also keep the node from using a fence device.
  const mayRun = (id: string) =>
    facts.prefersAvailability(id) || facts.primitives.get(id)?.primitive.class === 'stonith';
  const exclusive = input.configuration.resources.filter(
    (top) => !primitivesOf(top).some(({ id }) => mayRun(id)),
  );
  return withConstraints(
    input,
    exclusive.map(({ id }) => ban(`holdfast-drained-${id}`, id, node)),
  );
}
