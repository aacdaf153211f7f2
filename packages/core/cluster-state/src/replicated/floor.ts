import type { NodeRecord } from './node-record.ts';
import type { StateFields } from './state-fields.ts';

/**
 * The lowest feature level at which a cluster runs resources. Below it, the nodes only replicate the log and announce
 * their versions, until the leader can raise the level. A new cluster passes through that state too.
 */
export const FLOOR_LEVEL = 9;

export function isBelowFloor({ featureLevel }: Pick<StateFields, 'featureLevel'>): boolean {
  return featureLevel < FLOOR_LEVEL;
}

/**
 * Returns the nodes that keep a cluster below the floor, because an older daemon may still run there or return. A
 * daemon that has left does not count: it exits when it reads the new level.
 * @param level the feature level that this node supports
 */
export function awaitedForMigration(
  state: Pick<StateFields, 'featureLevel' | 'members'>,
  level: number,
): NodeRecord[] {
  if (!isBelowFloor(state)) return [];
  return [...state.members.values()].filter(
    ({ status, featureLevel }) => status !== 'new' && status !== 'left' && featureLevel < level,
  );
}
