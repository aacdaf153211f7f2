import { type Core, contactMs, send, setState, timeoutMultiplier } from './core.ts';
import { bestLink, directContactMs, isTolerated, linkContactMs, type Peer } from './peer.ts';

/** Updates a peer's state from the length of its silence, and probes it if needed. Returns when to check again. */
export function evaluatePeer(core: Core, peer: Peer): number {
  if (peer.state === 'left') return Number.POSITIVE_INFINITY;
  const { options, nowMs } = core;
  const timeoutMs = options.timeoutMs * timeoutMultiplier(core);
  const suspicionMs = timeoutMs * options.suspicionPart;
  evaluateLinks(core, peer);
  const directMs = directContactMs(peer, options.intervalMs);
  const directSilenceMs = nowMs - directMs;
  if (directSilenceMs < suspicionMs) {
    if (peer.state === 'suspected' || peer.state === 'silent') setState(core, peer, 'alive');
    peer.isReportedDown = false;
    peer.indirectRequests = 0;
    peer.indirectReplies = 0;
    return directMs + suspicionMs;
  }
  if (peer.state === 'alive') setState(core, peer, 'suspected');
  const silenceMs = nowMs - contactMs(core, peer);
  // If most indirect probe requests went unanswered too, the fault is more likely on this node.
  const seemsIsolated =
    peer.state !== 'lost' && peer.indirectRequests >= 2 && peer.indirectReplies * 2 < peer.indirectRequests;
  const lossMs = Math.max(timeoutMs, isTolerated(peer) ? options.toleranceMs : 0);
  if (silenceMs >= timeoutMs && seemsIsolated && core.ownHealth.health === 'good')
    core.ownHealth.noteIsolated(nowMs, options);
  else if (silenceMs >= lossMs) setState(core, peer, 'lost');
  else if (silenceMs >= timeoutMs) {
    peer.silentAtMs = nowMs;
    if (peer.state === 'suspected') setState(core, peer, 'silent');
  } else if (nowMs - Math.max(directMs, peer.silentAtMs) >= timeoutMs && peer.state !== 'lost') {
    // After a silence, other nodes may merely have been the first to reach the peer again.
    setState(core, peer, 'unreachable');
  }
  if (peer.state === 'lost') return Number.POSITIVE_INFINITY;
  const dueMs = contactMs(core, peer) + (silenceMs < timeoutMs ? timeoutMs : lossMs);
  return Math.min(dueMs, probe(core, peer, timeoutMs, suspicionMs));
}

/** Probes a silent peer directly and through other nodes. A lost peer returns only by its own heartbeats. */
function probe(core: Core, peer: Peer, timeoutMs: number, suspicionMs: number): number {
  const { options, nowMs } = core;
  const knownMs = contactMs(core, peer);
  if (nowMs >= peer.nextProbeMs) {
    // A node that is starved of CPU suspects many peers at once, and fast probes would keep it starved.
    const isSlow = peer.state === 'unreachable' || core.ownHealth.health === 'late';
    const perInterval = isSlow ? 1 : peer.state === 'silent' ? 2 : 4;
    peer.nextProbeMs = nowMs + options.intervalMs / perInterval;
    const message = { type: 'probe', incarnation: options.incarnation, sentAtMs: nowMs } as const;
    for (const link of peer.links) send(core, peer, link, message);
  }
  // While other nodes reach the peer, the next indirect probe is not due until their last report is `suspicionMs` old.
  const requestDueMs = Math.max(peer.nextRequestMs, knownMs + suspicionMs);
  if (nowMs >= requestDueMs) {
    peer.nextRequestMs = nowMs + options.intervalMs;
    sendIndirectProbes(core, peer);
  }
  let deadlineMs = peer.nextProbeMs;
  if (peer.state === 'suspected') {
    const unreachableMs = directContactMs(peer, options.intervalMs) + timeoutMs;
    if (unreachableMs > nowMs) deadlineMs = Math.min(deadlineMs, unreachableMs);
  }
  return Math.min(deadlineMs, Math.max(peer.nextRequestMs, knownMs + suspicionMs));
}

function sendIndirectProbes(core: Core, target: Peer): void {
  const candidates: Peer[] = [];
  for (const peer of core.peers.values())
    if (peer !== target && peer.state === 'alive' && !(peer.isLeaf && target.isLeaf)) candidates.push(peer);
  const count = Math.min(core.options.indirectProbes, candidates.length);
  for (let picked = 0; picked < count; picked++) {
    const at = picked + Math.floor(core.random() * (candidates.length - picked));
    const helper = candidates[at];
    const first = candidates[picked];
    if (helper === undefined || first === undefined) continue;
    candidates[at] = first;
    candidates[picked] = helper;
    const link = bestLink(helper);
    const { incarnation } = core.options;
    if (link !== undefined) {
      target.indirectRequests++;
      send(core, helper, link, { type: 'probe-request', incarnation, target: target.name });
    }
  }
}

function evaluateLinks(core: Core, peer: Peer): void {
  const { intervalMs, timeoutMs } = core.options;
  for (const link of peer.links) {
    const up = core.nowMs - linkContactMs(link, intervalMs) < timeoutMs * timeoutMultiplier(core);
    if (up === link.up) continue;
    link.up = up;
    core.events.push({ type: up ? 'link-up' : 'link-down', peer: peer.name, link: link.name });
  }
}
