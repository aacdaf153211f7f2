import { STALLED_AFTER_TIMEOUTS } from '@holdfast/consensus';
import type { NodeClock, ReadOnlyNode } from './read-only-node.ts';

/** Why a node that answers heartbeats makes no progress. */
export interface Stall {
  /**
   * `disk`: its disk hangs or refuses writes. `entries`: its disk works, but log entries do not reach it.
   * `reports`: its reports do not reach the leader.
   */
  readonly cause: 'disk' | 'entries' | 'reports';
  readonly sinceMs: number;
}

type View = Pick<ReadOnlyNode, 'replica' | 'membership' | 'options' | 'timing' | 'nowMs' | 'stalledReports'>;

/** Returns when something that has been waiting since `sinceMs` counts as stalled. Infinity if nothing waits. */
export function stalledAtMs(
  { timing }: Pick<NodeClock, 'timing'>,
  sinceMs = Number.POSITIVE_INFINITY,
): number {
  return sinceMs + STALLED_AFTER_TIMEOUTS * timing.detectionMs;
}

/** Returns what a node in contact is waiting for, however briefly. It becomes a stall at `stalledAtMs`. */
export function backlogOf(context: View, name: string): Stall | undefined {
  const { replica, membership, options, stalledReports } = context;
  const { consensus } = replica;
  const unstoredMs = consensus.writeStalledSinceMs(name);
  if (name === options.name)
    return unstoredMs === undefined ? undefined : { cause: 'disk', sinceMs: unstoredMs };
  if (membership.stateOf(name) !== 'alive') return undefined;
  const said = membership.progressOf(name);
  const unwrittenMs = Math.min(said?.unwrittenSinceMs ?? Infinity, unstoredMs ?? Infinity);
  if (unstoredMs !== undefined) {
    // The time for which a node was away says nothing about it.
    const sinceMs = Math.max(unwrittenMs, membership.peer(name)?.aliveSinceMs ?? 0);
    return { cause: consensus.isDiskReady(name) ? 'entries' : 'disk', sinceMs };
  }
  if (said?.unwrittenSinceMs !== undefined) return { cause: 'disk', sinceMs: unwrittenMs };
  // The leader ignores the reports of a node that is not admitted.
  const isAdmitted = replica.state.members.get(name)?.status === 'admitted';
  const unreportedMs = isAdmitted ? stalledReports.sinceMs(context, name) : undefined;
  return unreportedMs === undefined ? undefined : { cause: 'reports', sinceMs: unreportedMs };
}

/**
 * The one verdict on whether a node that is in contact makes progress. Every node knows of stalled disks, because they
 * are announced in heartbeats. Only the leader knows of a stalled link.
 */
export function stallOf(context: View, name: string): Stall | undefined {
  const backlog = backlogOf(context, name);
  if (context.nowMs >= stalledAtMs(context, backlog?.sinceMs)) return backlog;
  // An entry that has just been sent does not hide an older complaint.
  const sinceMs =
    backlog && name !== context.options.name ? context.stalledReports.sinceMs(context, name) : undefined;
  return sinceMs === undefined ? undefined : { cause: 'reports', sinceMs };
}

/** Returns whether a node in contact stores no entries, and so applies no more of the log (rule 3). */
export function storesNothing(context: View, name: string): boolean {
  return (stallOf(context, name)?.cause ?? 'reports') !== 'reports';
}

/** Returns whether only the small messages of heartbeats get through between this leader and a node. */
export function isCutOff(context: View, name: string): boolean {
  return (stallOf(context, name)?.cause ?? 'disk') !== 'disk';
}
