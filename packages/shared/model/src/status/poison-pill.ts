import { resourceIdOf } from '../values/instance-id.ts';

/** The fence agent that writes a poison pill to a shared disk, where the target's `sbd` reads it. */
export const FENCE_SBD = 'fence_sbd';

/** The parts of a status report that `mayMissPoisonPill` reads. */
interface PoisonPillStatus {
  readonly nodes: readonly { readonly name: string; readonly witness?: boolean }[];
  readonly resources: readonly { readonly id: string; readonly agent: string }[];
}

/**
 * Returns true if a node's failed check of a fence device means that the node may survive its own fencing. A poison
 * pill counts as delivered whether or not the target reads it. A witness runs no resources, so it need not read one.
 */
export function mayMissPoisonPill(
  { nodes, resources }: PoisonPillStatus,
  { member, device }: { readonly member: string; readonly device: string },
): boolean {
  const isSbd = resources.some(
    ({ id, agent }) => resourceIdOf(id) === device && agent === `stonith:${FENCE_SBD}`,
  );
  return isSbd && !nodes.some(({ name, witness }) => name === member && witness === true);
}
