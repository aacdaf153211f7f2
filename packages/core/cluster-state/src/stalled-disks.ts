import type { ReadOnlyNode } from './read-only-node.ts';

/** Time without a completed write after which a disk counts as stalled, in detection timeouts. */
const STALLED_DETECTIONS = 5;

type View = Pick<ReadOnlyNode, 'replica' | 'membership' | 'options' | 'timing' | 'nowMs'>;

/** Returns when writes that have been waiting since `sinceMs` count as stalled. Infinity if none are waiting. */
export function stalledAtMs({ timing }: Pick<View, 'timing'>, sinceMs = Number.POSITIVE_INFINITY): number {
  return sinceMs + STALLED_DETECTIONS * timing.detectionMs;
}

/** Returns since when a reachable node has left entries of the log unwritten. Only the leader knows that of others. */
export function unwrittenSinceMs({ replica, membership, options }: View, name: string): number | undefined {
  const sinceMs = replica.consensus.writeStalledSinceMs(name);
  if (sinceMs === undefined || name === options.name) return sinceMs;
  // The time for which a node was away says nothing about its disk.
  const peer = membership.peer(name);
  return peer?.state === 'alive' ? Math.max(sinceMs, peer.aliveSinceMs) : undefined;
}

/**
 * Returns whether a reachable node stores no entries, because its disk hangs or refuses writes, or because they do not
 * get through. Such a node applies no more of the log (rule 3).
 */
export function isDiskStalled(context: View, name: string): boolean {
  return context.nowMs >= stalledAtMs(context, unwrittenSinceMs(context, name));
}

/** Returns since when a node has answered heartbeats although entries or its reports do not get through. */
export function linkStalledSinceMs(
  context: View & Pick<ReadOnlyNode, 'stalledReports'>,
  name: string,
): number | undefined {
  const { replica, membership, stalledReports } = context;
  if (isDiskStalled(context, name) && replica.consensus.isDiskReady(name))
    return unwrittenSinceMs(context, name);
  // The leader ignores the reports of a node that is not admitted.
  const isHeard =
    replica.state.members.get(name)?.status === 'admitted' && membership.stateOf(name) === 'alive';
  return isHeard ? stalledReports.sinceMs(context, name) : undefined;
}
