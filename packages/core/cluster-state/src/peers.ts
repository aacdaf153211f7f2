import type { ReadOnlyNode } from './read-only-node.ts';
import type { NodeRecord } from './replicated/node-record.ts';
import { stallOf } from './stalls.ts';

/*
 * The questions about a peer, side by side. They differ because a wrong answer has different costs: leading needs a
 * node that stores the log, a vote needs only recent contact, and fencing needs a silence that still lasts.
 * `stalls.ts` judges a peer's progress, and the leader's `grace-periods.ts` decides when a silent one is lost.
 */

type View = Pick<ReadOnlyNode, 'replica' | 'membership' | 'options' | 'timing' | 'nowMs' | 'stalledReports'>;

/** Returns true if the node is this one, or exchanges heartbeats with it over a healthy link. */
export function isReachable(
  { options, membership }: Pick<View, 'options' | 'membership'>,
  name: string,
): boolean {
  return name === options.name || membership.stateOf(name) === 'alive';
}

/** Returns true if a node is admitted, reachable and stores the log. Only then can it lead or make a majority. */
export function isPresent(context: View, name: string): boolean {
  const isAdmitted = context.replica.state.members.get(name)?.status === 'admitted';
  return isAdmitted && context.membership.stateOf(name) === 'alive' && !stallOf(context, name);
}

/** Returns true if an admitted node responds to replication, although flap damping may still count it as lost. */
export function isFollowing(context: View, name: string): boolean {
  const { state, consensus } = context.replica;
  const isAdmitted = state.members.get(name)?.status === 'admitted';
  return isAdmitted && consensus.isActiveFollower(name) && !stallOf(context, name);
}

/**
 * Returns true if a node's vote counts as present. After a partition the membership layer keeps a node on probation for
 * some seconds, although its vote already counts for the leader.
 */
export function isVotePresent(
  { options, membership, replica, timing, nowMs }: ReadOnlyNode,
  name: string,
): boolean {
  const state = membership.stateOf(name);
  if (name === options.name || state === 'alive') return true;
  const { leader, lastLeaderContactMs } = replica.consensus;
  if (leader === undefined || state === 'suspected' || state === 'silent' || state === 'left') return false;
  if (leader === options.name) return replica.consensus.isActiveFollower(name);
  const receivedMs = name === leader ? lastLeaderContactMs : membership.peer(name)?.lastHeardMs;
  return receivedMs !== undefined && nowMs - receivedMs < timing.leaseMs;
}

/** Returns true if the incarnation in a record has announced its exit. */
export function hasExited(
  { membership }: Pick<View, 'membership'>,
  { name, incarnation }: NodeRecord,
): boolean {
  return membership.stateOf(name) === 'left' && membership.peer(name)?.incarnation === incarnation;
}

/** Returns true if the peer is lost, or has exited without logging that it left, so its services may still run. */
export function isGone({ replica, membership, nowMs, timing }: View, other: string): boolean {
  const state = membership.stateOf(other);
  // Flap damping keeps a peer lost for some time after contact has returned.
  if (state === 'lost') return nowMs - membership.contactMs(other) >= timing.detectionMs;
  const isOverdue = state === 'left' && nowMs >= membership.toleratedUntilMs(other);
  return isOverdue && replica.state.members.get(other)?.status !== 'left';
}
