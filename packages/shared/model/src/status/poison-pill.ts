import { resourceIdOf } from '../values/instance-id.ts';
import { privateAttribute } from '../values/node-attribute.ts';

/** The fence agent that writes a poison pill to a shared disk, where the target's `sbd` reads it. */
export const FENCE_SBD = 'fence_sbd';

/**
 * The transient attribute in which a node says whether its `sbd` would act on a poison pill: `true` or `false`, or
 * `unused` if no device would send it one.
 */
export const SBD_ATTRIBUTE = privateAttribute('sbd');
/** Lowest feature level at which nodes set that attribute, and the log keeps it beyond the loss of the node. */
export const SBD_RECORD_LEVEL = 11;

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
