import { hasFailed, OCF, OP_STATUS } from '@holdfast/model';
import { formatStreak, parseStreak, type Streak, streakAttribute } from '@holdfast/planning';
import { crashLoopAttribute } from '@holdfast/policy-engine';
import { type AgentResult, NEVER } from '@holdfast/ports';
import { isProbe } from './job-result.ts';
import type { MemberFacts } from './member-facts.ts';
import type { Job, ResourceSlot } from './resource-slot.ts';
import type { AgentOutbox } from './runner.ts';
import type { TransientAttributes } from './transient-attributes.ts';

/** How long an instance must work after its start for its next failure not to be a crash loop. Milliseconds. */
const STABLE_MS = 5 * 60_000;
/** A failure after a run of this length begins a new streak, because a wait would only lengthen the outage. */
const SETTLED_MS = 30_000;
/** A streak is forgotten after this time without a failure or retry. It exceeds the longest default wait. */
const FORGOTTEN_MS = 30 * 60_000;

/**
 * Keeps the fail counts of this node, and the streak of each instance, from which `restart-rule.ts` derives when it runs
 * again. It also reports a crash loop: a resource that has failed here before fails again without having been seen to
 * work for `STABLE_MS`. The node keeps these records, because its attributes outlast a leader.
 */
export class FailureCounter {
  readonly #facts: MemberFacts;
  readonly #attributes: TransientAttributes;
  readonly #outbox: AgentOutbox;
  /** The revisions of the definition at the last failure, for each instance whose streak counts failures. */
  readonly #failedWith = new Map<string, string>();
  #reviewedIndex = -1;

  constructor(facts: MemberFacts, attributes: TransientAttributes, outbox: AgentOutbox) {
    this.#facts = facts;
    this.#attributes = attributes;
    this.#outbox = outbox;
  }

  /** Takes note of a finished operation. A failed monitor does not show how long the service has worked. */
  observe(slot: ResourceSlot, job: Job, { opStatus, rcCode }: AgentResult, nowMs: number): void {
    const isActivation = ['start', 'migrate_from', 'promote'].includes(job.operation);
    if (isActivation && !hasFailed(opStatus, rcCode, job.targetRc)) slot.settledAtMs = nowMs + SETTLED_MS;
    if (job.operation === 'start' || job.operation === 'migrate_from') slot.stableAtMs = nowMs + STABLE_MS;
    else if (isRoleMonitor(job) && !hasFailed(opStatus, rcCode, job.targetRc)) this.hasWorked(slot, nowMs);
  }

  /** Records that an instance has worked until now, which ends a crash loop if it has run for long enough. */
  hasWorked(slot: ResourceSlot, nowMs: number): void {
    if (nowMs < (slot.stableAtMs ?? nowMs)) return;
    slot.stableAtMs = undefined;
    this.#attributes.set(crashLoopAttribute(slot.id), null);
    this.#setStreak(slot.id, undefined);
  }

  count(
    slot: ResourceSlot,
    job: Job,
    result: AgentResult,
    { nowMs, wallMs }: { nowMs: number; wallMs: number },
  ): void {
    const { operation, intervalMs } = job;
    const wallSeconds = Math.floor(wallMs / 1000);
    if (isProbe(job) || result.opStatus === OP_STATUS.invalid) return;
    const fatal = operation === 'stop' || (operation === 'start' && this.#facts.startFailureIsFatal);
    if (!fatal && this.#isInCrashLoop(slot, job)) {
      const name = crashLoopAttribute(slot.id);
      this.#attributes.set(name, this.#attributes.get(name) ?? String(wallSeconds));
    }
    if (isOfService(job)) this.#extendStreak(slot, job, nowMs, wallMs);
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

  /** Clears the failures of an instance with `clear`, and records that as a retry in its streak. */
  retry(id: string, wallMs: number, clear: () => void): void {
    const { retries = 0, beganMs = wallMs } = this.#streakOf(id) ?? {};
    clear();
    this.#setStreak(id, { failures: 0, retries: retries + 1, beganMs, lastMs: wallMs });
  }

  #streakOf(id: string): Streak | undefined {
    return parseStreak(this.#attributes.get(streakAttribute(id)));
  }

  /** Ends the wait of an instance that was edited, or whose return from another node would be a failover. */
  review(): void {
    if (this.#failedWith.size === 0 || this.#reviewedIndex === this.#facts.appliedIndex) return;
    this.#reviewedIndex = this.#facts.appliedIndex;
    for (const [id, revisions] of this.#failedWith) {
      const streak = this.#streakOf(id);
      const hasEnded = revisions !== this.#facts.revisionsOf(id) || this.#facts.isOwnedElsewhere(id);
      if (!streak || hasEnded) this.#setStreak(id, streak && { ...streak, failures: 0 });
    }
  }

  #extendStreak(slot: ResourceSlot, job: Job, nowMs: number, wallMs: number): void {
    const known = this.#streakOf(slot.id);
    // A monitor can also fail for an instance that this incarnation has only found.
    const hadSettled = slot.settledAtMs === undefined ? isRoleMonitor(job) : nowMs >= slot.settledAtMs;
    const isNew = !known || hadSettled || wallMs > known.lastMs + FORGOTTEN_MS;
    const streak = isNew ? { failures: 0, retries: 0, beganMs: wallMs } : known;
    slot.settledAtMs = NEVER;
    this.#setStreak(slot.id, { ...streak, failures: streak.failures + 1, lastMs: wallMs });
  }

  #setStreak(id: string, streak: Streak | undefined): void {
    this.#attributes.set(streakAttribute(id), streak ? formatStreak(streak) : null);
    if (streak?.failures) this.#failedWith.set(id, this.#facts.revisionsOf(id));
    else this.#failedWith.delete(id);
  }

  #isInCrashLoop({ id, stableAtMs }: ResourceSlot, job: Job): boolean {
    return isOfService(job) && stableAtMs !== undefined && this.#attributes.hasFailures(id);
  }
}

/** Returns true for an operation whose failure shows that the service does not work. */
function isOfService(job: Job): boolean {
  return job.operation === 'start' || job.operation === 'promote' || isRoleMonitor(job);
}

/** Returns true for a recurring monitor that expects the resource to be active. */
function isRoleMonitor({ operation, intervalMs, targetRc }: Job): boolean {
  return operation === 'monitor' && intervalMs > 0 && targetRc !== OCF.notRunning;
}
