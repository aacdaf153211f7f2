import { hasFailed, OCF, OP_STATUS } from '@holdfast/model';
import { crashLoopAttribute } from '@holdfast/policy-engine';
import type { AgentResult } from '@holdfast/ports';
import type { Outbox } from '../outbox.ts';
import { isProbe } from './job-result.ts';
import type { MemberFacts } from './member-facts.ts';
import type { Job, ResourceSlot } from './resource-slot.ts';
import type { TransientAttributes } from './transient-attributes.ts';

/** How long an instance must work after its start for its next failure to count as a single one. Milliseconds. */
const STABLE_MS = 5 * 60_000;

/**
 * Keeps the fail counts of this node, and reports a crash loop: a resource that has failed here before fails again
 * without having been seen to work for `STABLE_MS`. The node decides that, because its attributes outlast a leader.
 */
export class FailureCounter {
  readonly #facts: MemberFacts;
  readonly #attributes: TransientAttributes;
  readonly #outbox: Outbox;

  constructor(facts: MemberFacts, attributes: TransientAttributes, outbox: Outbox) {
    this.#facts = facts;
    this.#attributes = attributes;
    this.#outbox = outbox;
  }

  /** Takes note of a finished operation. A failed monitor does not show how long the service has worked. */
  observe(slot: ResourceSlot, job: Job, { opStatus, rcCode }: AgentResult, nowMs: number): void {
    if (job.operation === 'start' || job.operation === 'migrate_from') slot.stableAtMs = nowMs + STABLE_MS;
    else if (isRoleMonitor(job) && !hasFailed(opStatus, rcCode, job.targetRc)) this.hasWorked(slot, nowMs);
  }

  /** Records that an instance has worked until now, which ends a crash loop if it has run for long enough. */
  hasWorked(slot: ResourceSlot, nowMs: number): void {
    if (nowMs < (slot.stableAtMs ?? nowMs)) return;
    slot.stableAtMs = undefined;
    this.#attributes.set(crashLoopAttribute(slot.id), null);
  }

  count(slot: ResourceSlot, job: Job, result: AgentResult, wallSeconds: number): void {
    const { operation, intervalMs } = job;
    if (isProbe(job) || result.opStatus === OP_STATUS.invalid) return;
    const fatal = operation === 'stop' || (operation === 'start' && this.#facts.startFailureIsFatal);
    if (!fatal && this.#isInCrashLoop(slot, job)) {
      const name = crashLoopAttribute(slot.id);
      this.#attributes.set(name, this.#attributes.get(name) ?? String(wallSeconds));
    }
    // A failed `migrate_to` says nothing against this node, so it must not count towards `migration-threshold`.
    if (operation !== 'migrate_to')
      this.#attributes.countFailure({ resource: slot.id, operation, intervalMs, fatal, wallSeconds });
    this.#outbox.log('warn', 'operation-failed', `${operation} of ${slot.id} failed`, {
      resource: slot.id,
      operation,
      intervalMs,
      rcCode: result.rcCode,
      opStatus: result.opStatus,
      reason: result.exitReason ?? null,
    });
  }

  #isInCrashLoop({ id, stableAtMs }: ResourceSlot, job: Job): boolean {
    const isOfService = job.operation === 'start' || job.operation === 'promote' || isRoleMonitor(job);
    return isOfService && stableAtMs !== undefined && this.#attributes.hasFailures(id);
  }
}

/** Returns true for a recurring monitor that expects the resource to be active. */
function isRoleMonitor({ operation, intervalMs, targetRc }: Job): boolean {
  return operation === 'monitor' && intervalMs > 0 && targetRc !== OCF.notRunning;
}
