import { isMerelyExpired, type NodeRecord, type ReplicatedState } from '@holdfast/cluster-state';
import type { PeerState } from '@holdfast/membership';
import type { LocalNode } from './local-node.ts';

/** How long before a peer counts as absent this node prepares to take over: enough to plan and to probe an address. */
const LEAD_MS = 300;

const ABSENT: ReadonlySet<PeerState> = new Set(['waiting', 'silent', 'lost', 'left']);

/** The peers that may run a resource without a leader's knowledge. */
export interface Absence {
  readonly absent: readonly string[];
  /** Whether a peer is about to be absent, unless it responds. */
  readonly isImminent: boolean;
}

export function leadMs({ timing }: LocalNode): number {
  return Math.min(LEAD_MS, timing.detectionMs / 2);
}

/**
 * Returns the peers that have been silent for the detection timeout. The tolerance for longer silences does not apply,
 * because it only avoids needless fencing.
 * @param triedAtMs when this daemon has tried for long enough to reach a peer that it has never heard
 * @param hasAuthority whether the log is current; if not, a node that it shows as down may have booted since
 */
export function findAbsent(context: LocalNode, triedAtMs: number, hasAuthority: boolean): Absence {
  const { replica, membership, timing, nowMs, timers } = context;
  const absent: string[] = [];
  let isImminent = false;
  for (const member of replica.state.members.values()) {
    const { name, witness, status } = member;
    if (name === context.options.name || witness || status === 'new') continue;
    if (hasAuthority && isDown(replica.state, member) && !hasBooted(context, member)) continue;
    const state = membership.stateOf(name);
    const contactMs = membership.contactMs(name);
    const isUntried = contactMs === Number.NEGATIVE_INFINITY && nowMs < triedAtMs;
    const endMs = isUntried ? triedAtMs : contactMs + timing.detectionMs;
    const isOutOfContact = state === 'unreachable' ? !hasAuthority : state !== undefined && ABSENT.has(state);
    const isSilent = isOutOfContact && !isUntried;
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
function isDown({ confirmations }: ReplicatedState, { name, status, incarnation }: NodeRecord): boolean {
  if (status !== 'fenced') return status === 'left';
  const confirmation = confirmations.get(name);
  if (confirmation === undefined || confirmation.targetIncarnation < incarnation) return false;
  return confirmation.method !== 'fabric' && !isMerelyExpired(confirmation);
}

/**
 * Returns true if a node has booted since it was last fenced. It may have started resources before it reached the
 * others. The log does not know such an incarnation, so only the times tell whether a later fencing has ended it.
 */
function hasBooted(
  { membership, replica, nowMs, wallMs }: LocalNode,
  { name, incarnation }: NodeRecord,
): boolean {
  const peer = membership.peer(name);
  if ((peer?.incarnation ?? 0) <= incarnation) return false;
  const heardAtWallMs = wallMs - (nowMs - (peer?.lastHeardMs ?? nowMs));
  return (replica.state.confirmations.get(name)?.atMs ?? 0) <= heardAtWallMs;
}
