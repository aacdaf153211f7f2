import { type Core, send, setState } from './core.ts';
import { evaluatePeer } from './failure-detection.ts';
import { hasBadLink, noteRestart, noteReturning } from './flap-damping.ts';
import type { Goodbye, Heartbeat, Message, Probe, ProbeReply, ProbeRequest, ProbeResult } from './message.ts';
import {
  bestLink,
  directContactMs,
  type Link,
  linkOf,
  type Peer,
  provenContactMs,
  resetForIncarnation,
} from './peer.ts';

/** Handles one message. Messages from unknown peers, unknown links or older incarnations are dropped. */
export function receive(core: Core, from: string, linkName: string, message: Message): void {
  const peer = core.peers.get(from);
  if (peer === undefined) return;
  const link = linkOf(peer, linkName);
  if (link === undefined) return;
  if (!acceptIncarnation(core, peer, message)) return;
  if (message.type === 'heartbeat' && message.sequence > peer.sequence) noteProgress(core, peer, message);
  if (peer.progress?.yields) {
    // The peer still gets its echo, so that it does not take this node for lost in turn.
    if (message.type === 'heartbeat') link.echoMs = Math.max(link.echoMs, message.sentAtMs);
    peer.isReportedDown = true;
    return;
  }
  switch (message.type) {
    case 'heartbeat':
      onHeartbeat(core, peer, link, message);
      break;
    case 'probe':
      onProbe(core, peer, link, message);
      break;
    case 'probe-reply':
      onProbeReply(core, peer, link, message);
      break;
    case 'probe-request':
      onProbeRequest(core, peer, message);
      break;
    case 'probe-result':
      onProbeResult(core, peer, message);
      break;
    case 'goodbye':
      onGoodbye(core, peer, message);
      break;
  }
}

/** Returns whether to accept a message, given its incarnation. A newer one resets the peer's state. */
function acceptIncarnation(core: Core, peer: Peer, message: Message): boolean {
  const { incarnation } = message;
  const known = peer.incarnation;
  if (known === incarnation) return peer.state !== 'left';
  if (known !== undefined && incarnation < known) return false;
  resetForIncarnation(peer, incarnation, core.nowMs);
  if (known !== undefined) {
    noteRestart(peer.returning);
    core.events.push({
      type: 'peer-restarted',
      peer: peer.name,
      incarnation,
      previousIncarnation: known,
    });
    setState(core, peer, 'waiting');
  }
  return true;
}

function noteProgress(core: Core, peer: Peer, { progress, sequence }: Heartbeat): void {
  if ((progress === undefined) !== (peer.progress === undefined))
    core.events.push({ type: 'peer-progress-changed', peer: peer.name });
  const sinceMs = (ageMs?: number) => (ageMs === undefined ? undefined : core.nowMs - ageMs);
  peer.progress = progress && {
    unwrittenSinceMs: sinceMs(progress.unwrittenMs),
    uncommittedSinceMs: sinceMs(progress.uncommittedMs),
    blockedBy: progress.blockedBy,
    yields: progress.yields === true,
  };
  if (progress?.yields) peer.sequence = sequence;
}

function onHeartbeat(core: Core, peer: Peer, link: Link, message: Heartbeat): void {
  noteReceived(core, peer, link, message.echoMs);
  if (message.sentAtMs > link.echoMs) link.echoMs = message.sentAtMs;
  if (message.health !== peer.health) {
    peer.health = message.health;
    core.events.push({ type: 'peer-health-changed', peer: peer.name, health: message.health });
  }
  if (message.sequence > peer.sequence) {
    updateLossRate(peer, message.sequence);
    peer.sequence = message.sequence;
    const { unreached = 0 } = message;
    if (unreached !== peer.unreached) Object.assign(peer, { unreached, unreachedSinceMs: core.nowMs });
    noteAlive(core, peer, message.sequence);
  }
  evaluatePeer(core, peer);
  replyToRequesters(core, peer);
}

/** Updates the loss rate, a moving average over about five rounds so that it reacts before a peer times out. */
function updateLossRate(peer: Peer, sequence: number): void {
  if (peer.sequence >= 0) {
    const missing = Math.min(10, sequence - peer.sequence - 1);
    for (let at = 0; at < missing; at++) peer.lossRate += (1 - peer.lossRate) / 5;
  }
  peer.lossRate -= peer.lossRate / 5;
}

function noteAlive(core: Core, peer: Peer, sequence: number): void {
  const { returning } = peer;
  if (peer.state === 'waiting' && !hasBadLink(returning)) setState(core, peer, 'alive');
  if (peer.state !== 'lost' && peer.state !== 'unreachable' && peer.state !== 'waiting') return;
  const { intervalMs, timeoutMs, returnWindowMs } = core.options;
  const bothWays = core.nowMs - directContactMs(peer, intervalMs) < timeoutMs;
  let echoedMs = Number.NEGATIVE_INFINITY;
  for (const link of peer.links) echoedMs = Math.max(echoedMs, link.echoedMs);
  // Restart the window without two-way contact, or if the peer reports itself lossy: it would be lost again at once.
  if (!bothWays || peer.health === 'lossy') {
    returning.goodRounds = 0;
    returning.degradedTimeouts += intervalMs / timeoutMs;
  } else if (noteReturning(returning, sequence, echoedMs, core.nowMs, returnWindowMs)) {
    setState(core, peer, 'alive');
  }
}

function noteReceived(core: Core, peer: Peer, link: Link, echoMs: number): void {
  const { intervalMs, timeoutMs } = core.options;
  const beforeMs = provenContactMs(peer, intervalMs);
  link.receivedMs = core.nowMs;
  // Ignore an echoed time from before startup, which belongs to an earlier incarnation of this node.
  if (echoMs >= core.startedMs && echoMs <= core.nowMs && echoMs > link.echoedMs) link.echoedMs = echoMs;
  if (provenContactMs(peer, intervalMs) - beforeMs >= timeoutMs) peer.steadySinceMs = core.nowMs;
}

function onProbe(core: Core, peer: Peer, link: Link, message: Probe): void {
  link.receivedMs = core.nowMs;
  // The transport copies probes and replies on a late link. Answering each copy would multiply them.
  if (message.sentAtMs <= link.answeredMs || core.ownProgress()?.yields) return;
  link.answeredMs = message.sentAtMs;
  const { incarnation } = core.options;
  send(core, peer, link, { type: 'probe-reply', incarnation, echoMs: message.sentAtMs });
}

function onProbeReply(core: Core, peer: Peer, link: Link, message: ProbeReply): void {
  noteReceived(core, peer, link, message.echoMs);
  evaluatePeer(core, peer);
  replyToRequesters(core, peer);
}

function onProbeRequest(core: Core, requester: Peer, message: ProbeRequest): void {
  const target = core.peers.get(message.target);
  if (target === requester) return;
  const { intervalMs, timeoutMs, incarnation } = core.options;
  sendResult(core, requester, message.target);
  if (target === undefined || core.nowMs - directContactMs(target, intervalMs) <= intervalMs) return;
  target.requesters.set(requester.name, core.nowMs + timeoutMs);
  for (const link of target.links) {
    send(core, target, link, { type: 'probe', incarnation, sentAtMs: core.nowMs });
  }
}

function replyToRequesters(core: Core, target: Peer): void {
  if (target.requesters.size === 0) return;
  const { intervalMs } = core.options;
  if (core.nowMs - directContactMs(target, intervalMs) > intervalMs) return;
  for (const [name, untilMs] of target.requesters) {
    const requester = core.peers.get(name);
    if (requester !== undefined && untilMs >= core.nowMs) sendResult(core, requester, target.name);
  }
  target.requesters.clear();
}

function sendResult(core: Core, requester: Peer, targetName: string): void {
  const link = bestLink(requester);
  if (link !== undefined) send(core, requester, link, probeResult(core, targetName));
}

/** Returns this node's report of its latest contact with a peer. */
export function probeResult(core: Core, targetName: string): ProbeResult {
  const target = core.peers.get(targetName);
  const contactMs =
    target?.incarnation === undefined ? core.startedMs : directContactMs(target, core.options.intervalMs);
  return {
    type: 'probe-result',
    incarnation: core.options.incarnation,
    target: targetName,
    targetIncarnation: target?.incarnation ?? null,
    ageMs: Math.max(0, core.nowMs - contactMs),
  };
}

function onProbeResult(core: Core, helper: Peer, message: ProbeResult): void {
  const target = core.peers.get(message.target);
  if (target === undefined) return;
  target.indirectReplies++;
  // A result about a different incarnation says nothing about the one that is suspected.
  if (message.targetIncarnation === null || target.incarnation !== message.targetIncarnation) return;
  const atMs = core.nowMs - Math.max(0, message.ageMs);
  // Nodes receive the same last heartbeat at different times, so only a clearly later contact counts as new.
  const knownMs = Math.max(target.indirectMs, directContactMs(target, core.options.intervalMs));
  if (atMs <= knownMs + core.options.intervalMs) return;
  target.indirectMs = atMs;
  target.indirectRequests = 0;
  target.indirectReplies = 0;
  target.via = helper.name;
  evaluatePeer(core, target);
}

function onGoodbye(core: Core, peer: Peer, _message: Goodbye): void {
  for (const link of peer.links) {
    if (link.up) core.events.push({ type: 'link-down', peer: peer.name, link: link.name });
    link.up = false;
  }
  setState(core, peer, 'left');
}
