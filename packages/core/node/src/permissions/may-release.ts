import type { ReplicatedState, ReportedState } from '@holdfast/cluster-state';
import { type ConfigurationFacts, ownershipSubject } from '@holdfast/model';
import { assert, NEVER } from '@holdfast/ports';
import { detectionTimeouts, leaseOf, type Timing } from '../timing.ts';

// An ownership record is released by a fence device's or an operator's confirmation, or in one of these three ways.

/**
 * Returns whether a node's report that an instance is stopped is final (rule 28): `busy` while an operation on it is in
 * progress, and `unordered` while a start may still be on its way to the node.
 *
 * @param started the term and transition that last dispatched a start of the instance, if this leader has done so
 */
export function assessReportedStop(
  { inFlight, obeyed }: ReportedState,
  instance: string,
  started: ReportedState['obeyed'] | undefined,
): 'final' | 'busy' | 'unordered' {
  const { resource, promotedRole } = ownershipSubject(instance);
  const prefix = promotedRole ? resource : instance;
  if (inFlight.some((key) => key.startsWith(`${prefix}_`) || key.startsWith(`${prefix}:`))) return 'busy';
  const isLater = !started || (obeyed.term === started.term && obeyed.transition > started.transition);
  return isLater ? 'final' : 'unordered';
}

/**
 * Returns when a lost node runs nothing, because it has stopped everything or its watchdog has reset it (rule 11).
 * Twice the recorded timeout covers the drift of the clocks.
 *
 * @param sinceMs a time by which the node's last lease had begun
 * @param acknowledgedMs when the node acknowledged an order to reset, after which it stops feeding whatever its lease
 */
export function stoppedByWatchdogMs(
  state: ReplicatedState,
  { name, watchdogMs }: { readonly name: string; readonly watchdogMs: number },
  { sinceMs, acknowledgedMs }: { readonly sinceMs: number; readonly acknowledgedMs?: number },
): number {
  const beganMs = acknowledgedMs ?? sinceMs;
  assert(beganMs > -NEVER, 'a watchdog counts only from a known time (rule 11)', { name });
  return (acknowledgedMs ?? sinceMs + leaseOf(state, name)) + 2 * watchdogMs;
}

/** The leader's term, on its own clock. */
interface Term {
  readonly sinceMs: number;
  /** Whether the leader may have been elected before its predecessor's lease had ended. */
  readonly isEarly: boolean;
  /** An upper bound for the start of any lease that this leader has granted to the node. */
  readonly newestGrantMs: number;
}

/**
 * Returns when a node has had time to stop its resources under `unsafe-recovery` (rule 17): after its lease, which an
 * earlier leader may have granted, and the allowance.
 */
export function stoppedWithoutFencingMs(
  { state, facts }: { readonly state: ReplicatedState; readonly facts: ConfigurationFacts },
  name: string,
  timing: Timing,
  { sinceMs, isEarly, newestGrantMs }: Term,
): number {
  assert(Number.isFinite(sinceMs), 'a leader must know when its term began (rule 17)', { name });
  const allowanceMs = (facts.value('no-quorum-delay') ?? 0) + facts.value('unsafe-stop-allowance');
  // No node votes for a new leader until 0.9 detection timeouts after the contact that the old leases are based on.
  // Subtracting only 0.7 leaves room for 10% drift of the voter's clock and of the lease holder's.
  const shortestMs = Math.min(...detectionTimeouts(state, timing));
  // A voter that has just restarted uses the timeout of its settings until it has applied the cluster's.
  const isUnknown = isEarly || state.timing.detection !== undefined;
  const earlierMs = sinceMs - (isUnknown ? 0 : 0.7 * shortestMs);
  return Math.max(earlierMs, newestGrantMs) + leaseOf(state, name) + allowanceMs;
}
