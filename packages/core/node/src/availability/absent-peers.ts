import { isMerelyExpired, type MemberRecord, type ReplicatedState } from '@holdfast/cluster-state';
import type { NodeContext } from '../node-context.ts';

/** How long before a peer counts as absent this node prepares to take over: enough to plan and to probe an address. */
const LEAD_MS = 300;

/** The peers that may run a resource without a leader's knowledge. */
export interface Absence {
  readonly absent: readonly string[];
  /** Whether a peer is about to be absent, unless it responds. */
  readonly isImminent: boolean;
}

export function leadMs({ timing }: NodeContext): number {
  return Math.min(LEAD_MS, timing.detectionMs / 2);
}

/**
 * Returns the peers that have been silent for the detection timeout. The tolerance for longer silences does not apply,
 * because it only avoids needless fencing.
 * @param hasAuthority whether the log is current; if not, a node that it shows as down may have booted since
 */
export function findAbsent(context: NodeContext, bootMs: number, hasAuthority: boolean): Absence {
  const { replica, membership, timing, nowMs, timers } = context;
  const absent: string[] = [];
  let isImminent = false;
  for (const member of replica.state.members.values()) {
    const { name, witness, status } = member;
    if (name === context.options.name || witness || status === 'new') continue;
    if (hasAuthority && isDown(replica.state, member)) continue;
    const state = membership.stateOf(name);
    // Half of the timeout counts as spent on starting this daemon.
    const endMs = Math.max(membership.contactMs(name), bootMs - timing.detectionMs / 2) + timing.detectionMs;
    const isSilent =
      state === 'waiting'
        ? nowMs >= endMs
        : state === 'silent' ||
          state === 'lost' ||
          state === 'left' ||
          (state === 'unreachable' && !hasAuthority);
    if (isSilent || (hasAuthority && status !== 'admitted')) absent.push(name);
    else if (state !== undefined) {
      const [fromMs, toMs] = [endMs - leadMs(context), endMs + leadMs(context)];
      isImminent ||= nowMs >= fromMs && nowMs < toMs && state !== 'alive';
      // The state of a peer that is alive changes with an event.
      if (state !== 'alive')
        for (const atMs of [fromMs, endMs, toMs]) timers.hasPassed('failover without a leader', atMs);
    }
  }
  return { absent, isImminent };
}

/** Returns true if a node has stopped its resources or was switched off. Other kinds of fencing leave it running. */
function isDown({ confirmations }: ReplicatedState, { name, status, incarnation }: MemberRecord): boolean {
  if (status !== 'fenced') return status === 'left';
  const confirmation = confirmations.get(name);
  if (confirmation === undefined || confirmation.targetIncarnation < incarnation) return false;
  return confirmation.method !== 'fabric' && !isMerelyExpired(confirmation);
}
