import { noteLoss } from './flap-damping.ts';
import type { Message, OwnProgress } from './message.ts';
import type { ResolvedMembershipOptions } from './options.ts';
import type { MembershipEvent, OutboundMessage, PeerState } from './outputs.ts';
import type { OwnHealthMonitor } from './own-health.ts';
import { directContactMs, type Link, type Peer } from './peer.ts';

/** The complete failure detector state, on which this package's functions operate. Package-private. */
export interface Core {
  options: ResolvedMembershipOptions;
  readonly random: () => number;
  readonly ownProgress: () => OwnProgress | undefined;
  /** Sorted by name, so that the order of outputs is deterministic. */
  readonly peers: Map<string, Peer>;
  readonly ownHealth: OwnHealthMonitor;
  readonly startedMs: number;
  nowMs: number;
  left: boolean;
  sequence: number;
  lastHeartbeatMs: number;
  nextHeartbeatMs: number;
  deadlineMs: number;
  messages: OutboundMessage[];
  events: MembershipEvent[];
}

export function send(core: Core, peer: Peer, link: Link, message: Message): void {
  core.messages.push({ to: peer.name, link: link.name, message });
}

/** Returns the timeout multiplier. A node in poor health waits longer before it declares peers lost. */
export function timeoutMultiplier(core: Core): number {
  if (core.ownHealth.health === 'good') return 1;
  return core.ownHealth.health === 'lossy' ? 4 : 2;
}

/** Returns the time of the latest contact with a peer, either direct or through other nodes. */
export function contactMs(core: Core, peer: Peer): number {
  return Math.max(directContactMs(peer, core.options.intervalMs), peer.indirectMs);
}

/** Changes a peer's state and emits the corresponding event. */
export function setState(core: Core, peer: Peer, state: PeerState): void {
  const before = peer.state;
  if (before === state) return;
  peer.state = state;
  const { name, incarnation } = peer;
  switch (state) {
    case 'suspected':
    case 'silent':
      core.events.push({ type: `peer-${state}`, peer: name, silentMs: silentMs(core, peer) });
      break;
    case 'unreachable':
    case 'lost':
      noteAbsence(core, peer, before);
      if (state === 'unreachable') core.events.push({ type: 'peer-unreachable', peer: name, via: peer.via });
      else core.events.push({ type: 'peer-lost', peer: name, incarnation, silentMs: silentMs(core, peer) });
      break;
    case 'alive':
      if (before !== 'suspected' && before !== 'silent') peer.aliveSinceMs = core.nowMs;
      core.events.push({ type: 'peer-alive', peer: name, incarnation: incarnation ?? 0, before });
      break;
    case 'left':
      core.events.push({ type: 'peer-left', peer: name, incarnation: incarnation ?? 0 });
      break;
    case 'waiting':
      break;
  }
}

function silentMs(core: Core, peer: Peer): number {
  return core.nowMs - directContactMs(peer, core.options.intervalMs);
}

function noteAbsence(core: Core, peer: Peer, before: PeerState): void {
  // Do not count a flap for a peer that was never seen or that is already lost or unreachable.
  if (peer.incarnation === undefined || before === 'unreachable' || before === 'lost') return;
  noteLoss(peer.returning, core.nowMs - peer.aliveSinceMs, 60 * core.options.timeoutMs);
}
