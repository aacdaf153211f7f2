/**
 * Flap damping state. A lost peer is alive again only after its heartbeats have arrived reliably for a window that
 * grows with each loss. A restarted peer normally need not wait, because the fault ended with its old incarnation. But
 * a peer whose link was bad would only be lost again, so it waits for one window even after a restart.
 */
export interface FlapDamping {
  /** Number of consecutive losses without a long stable period between them. */
  losses: number;
  startedMs: number;
  firstSequence: number;
  goodRounds: number;
  /** How long the lost peer was running but poorly connected (a sign of a bad link), in failure timeouts. */
  degradedTimeouts: number;
  /** Send time of this node's latest heartbeat that the peer had echoed when a round was last counted. */
  echoedMs: number;
}

/**
 * Fraction of a window's heartbeat rounds that must succeed in both directions. With 80 % one-way loss, about one
 * window in 100,000 passes (11 of 15 rounds); with 10 % loss in both directions, six windows in seven pass.
 */
const requiredFraction = 0.7;

export function newFlapDamping(): FlapDamping {
  return {
    losses: 0,
    startedMs: Number.NEGATIVE_INFINITY,
    firstSequence: 0,
    goodRounds: 0,
    degradedTimeouts: 0,
    echoedMs: Number.NEGATIVE_INFINITY,
  };
}

/**
 * Duration of poor connectivity, in failure timeouts, that indicates a bad link. It exceeds 3 because a node whose
 * links have just recovered reports itself lossy for 3 timeouts, and must not be penalized if it is fenced at that
 * moment. It is below 5 because a peer that only one node cannot reach counts as lost after 5 timeouts.
 */
const badLinkTimeouts = 4;

/** Returns whether the peer was declared lost while it was still running. */
export function hasBadLink(window: FlapDamping): boolean {
  return window.losses > 0 && window.degradedTimeouts >= badLinkTimeouts;
}

/** Resets flap damping for a restarted peer, keeping one loss if its link was bad. */
export function noteRestart(window: FlapDamping): void {
  if (hasBadLink(window)) Object.assign(window, { goodRounds: 0, losses: 1 } satisfies Partial<FlapDamping>);
  else Object.assign(window, newFlapDamping());
}

/** Records that the peer became lost or unreachable after being alive for `quietMs`. */
export function noteLoss(window: FlapDamping, quietMs: number, forgetAfterMs: number): void {
  window.losses = quietMs > forgetAfterMs ? 1 : window.losses + 1;
  window.goodRounds = 0;
}

/** Counts a new heartbeat from a lost peer. Returns whether the peer may be considered alive again. */
export function noteReturning(
  window: FlapDamping,
  sequence: number,
  echoedMs: number,
  nowMs: number,
  windowMs: number,
): boolean {
  if (window.losses === 0) return true;
  if (echoedMs <= window.echoedMs) return false;
  window.echoedMs = echoedMs;
  if (window.goodRounds === 0) {
    window.startedMs = nowMs;
    window.firstSequence = sequence;
  }
  window.goodRounds++;
  const requiredMs = windowMs * Math.min(4, 2 ** (window.losses - 1));
  if (nowMs - window.startedMs < requiredMs) return false;
  const isStable = window.goodRounds >= requiredFraction * (sequence - window.firstSequence + 1);
  window.goodRounds = 0;
  if (isStable) window.degradedTimeouts = 0;
  return isStable;
}
