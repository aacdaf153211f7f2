import { majorityValue } from '@holdfast/consensus';
import type { Uses } from '../node-context.ts';

type Context = Uses<'replica' | 'membership' | 'nowMs'>;

/**
 * Returns since when this node has been in two-way contact with a majority of the voters, with no gap long enough to
 * count as a node loss. Returns Infinity if it is not in contact now.
 */
export function majoritySinceMs({ replica, membership }: Context): number {
  const { self, members } = replica.consensus;
  return -majorityValue(members.members.voters, (name) =>
    name === self ? Number.POSITIVE_INFINITY : -membership.steadySinceMs(name),
  );
}

/**
 * Returns the last time that this node was in two-way contact with a majority of the voters. Such a majority has a
 * leader or is about to elect one, so its nodes lose authority only briefly. Contact gives no right to start anything.
 * This time is used only where recovering this node's resources needs a fencing confirmation, so how long they keep
 * running here does not affect safety (S1, S2).
 */
export function majorityContactMs({ replica, membership, nowMs }: Context): number {
  const { self, members, leader, lastLeaderContactMs = Number.NEGATIVE_INFINITY } = replica.consensus;
  const lastContactMs = majorityValue(members.members.voters, (name) =>
    name === self ? nowMs : membership.contactMs(name),
  );
  // Contact with a leader implies a majority, even if the leader is new and has not granted this node a lease yet.
  return leader === undefined ? lastContactMs : Math.max(lastContactMs, lastLeaderContactMs);
}
