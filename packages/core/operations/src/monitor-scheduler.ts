import { OCF, OP_STATUS } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import type { ChangeLog } from './change-log.ts';
import type { CommandIntake } from './command-intake.ts';
import { awaitsFirstResult } from './job-result.ts';
import type { MemberFacts } from './member-facts.ts';
import { examinesCrashedPrimary, type Job, type Recurring, type ResourceSlot } from './resource-slot.ts';
import type { ResourceSlots } from './resource-slots.ts';
import type { AgentOutbox } from './runner.ts';

/** The components that the monitor scheduler uses. */
export interface MonitorSchedulerParts {
  readonly facts: MemberFacts;
  readonly slots: ResourceSlots;
  readonly intake: CommandIntake;
  readonly changes: ChangeLog;
  readonly outbox: AgentOutbox;
  /** Cancels the running operation of a resource. */
  readonly endRun: (slot: ResourceSlot) => void;
}

/** How far a scan of all resources looks ahead, in milliseconds. */
const AGENDA_MS = 1000;

/** Schedules and cancels recurring operations, and runs them early when a resource's process exits. */
export class MonitorScheduler {
  readonly #parts: MonitorSchedulerParts;
  /**
   * The resources that are due before `#horizonMs`, the latest first. Only these are examined until then, so that the
   * work for a monitor does not grow with the number of resources. An entry may be outdated, but none is missing.
   */
  #agenda: { readonly slot: ResourceSlot; readonly dueMs: number }[] = [];
  #horizonMs = Number.NEGATIVE_INFINITY;
  /** The first of the other resources, and when it is due. */
  #later: ResourceSlot | undefined;
  #laterMs = Number.POSITIVE_INFINITY;

  constructor(parts: MonitorSchedulerParts) {
    this.#parts = parts;
  }

  /** Yields the operations that are due, at most one per resource. The caller must start each at once. */
  *takeDue(nowMs: number): Generator<{ readonly slot: ResourceSlot; readonly job: Job }> {
    if (nowMs >= this.#laterMs) this.schedule(nowMs);
    for (let first = this.#agenda.at(-1); first && first.dueMs <= nowMs; first = this.#agenda.at(-1)) {
      this.#agenda.pop();
      const { slot } = first;
      const job = slot.idle && this.#parts.slots.get(slot.id) === slot && slot.dueJob(nowMs);
      if (job) yield { slot, job };
    }
  }

  nextDeadlineMs(): number {
    return this.#agenda.at(-1)?.dueMs ?? this.#laterMs;
  }

  /** Recomputes when the next operations are due, after schedules or resources have changed. */
  schedule(nowMs: number): void {
    this.#agenda = [];
    this.#horizonMs = nowMs + AGENDA_MS;
    this.#later = undefined;
    this.#laterMs = Number.POSITIVE_INFINITY;
    for (const slot of this.#parts.slots.all()) this.#note(slot);
  }

  #note(slot: ResourceSlot): void {
    const dueMs = slot.nextDueMs();
    if (dueMs >= this.#horizonMs) {
      if (dueMs < this.#laterMs) [this.#later, this.#laterMs] = [slot, dueMs];
      return;
    }
    let low = 0;
    for (let high = this.#agenda.length; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#agenda[middle]!.dueMs > dueMs) low = middle + 1;
      else high = middle;
    }
    this.#agenda.splice(low, 0, { slot, dueMs });
  }

  /** Adds or replaces the recurring operation of this name and interval. The caller starts its first run. */
  register(slot: ResourceSlot, job: Job): void {
    const key = `${job.operation}_${job.intervalMs}`;
    this.#failPendingCommand(slot, slot.recurring.get(key));
    slot.recurring.set(key, { job, nextAtMs: Number.POSITIVE_INFINITY, reported: undefined, timeouts: 0 });
  }

  /**
   * Cancels all recurring operations of a resource before a state change, which must not wait for a hanging monitor. A
   * running operation is killed, as in Pacemaker's executor (`services_action_cancel`).
   * @param operation the one that changes the state
   */
  cancelAll(slot: ResourceSlot, operation: string): void {
    const { changes } = this.#parts;
    for (const recurring of slot.recurring.values()) {
      const { job } = recurring;
      this.#failPendingCommand(slot, recurring);
      slot.history.forgetRecurring(job.operation, job.intervalMs);
      changes.changed(slot.id);
    }
    slot.recurring.clear();
    if (!slot.running || slot.running.job.intervalMs === 0) return;
    if (operation !== 'demote' || !examinesCrashedPrimary(slot.running)) this.#parts.endRun(slot);
  }

  /** Executes a `cancel` action for one recurring operation, killing it if it is running. */
  cancel(command: Pick<Job, 'action' | 'token'>, nowMs: number): void {
    const { slots, changes, outbox, intake } = this.#parts;
    const { action } = command;
    const operation = action.attributes.CRM_meta_operation ?? 'monitor';
    const intervalMs = Number(action.attributes.CRM_meta_interval ?? 0);
    const slot = action.resource ? slots.get(action.resource.id) : undefined;
    const recurring = slot?.recurring.get(`${operation}_${intervalMs}`);
    if (slot && recurring) {
      this.#failPendingCommand(slot, recurring);
      slot.recurring.delete(`${operation}_${intervalMs}`);
      slot.history.forgetRecurring(operation, intervalMs);
      changes.changed(slot.id);
      if (slot.running?.job === recurring.job && !examinesCrashedPrimary(slot.running))
        this.#parts.endRun(slot);
      this.reschedule(slot, nowMs);
    }
    outbox.log('debug', 'monitor-cancelled', `cancelled ${action.operationKey}`, {});
    intake.reportJobResult(command, 'done', OCF.ok, null);
  }

  /** Returns true to retry a timed-out monitor before it fails. A busy host is slow, and a restart adds more load. */
  shouldRetry(slot: ResourceSlot, recurring: Recurring, result: AgentResult): boolean {
    if (result.opStatus !== OP_STATUS.timeout || result.unknown) {
      recurring.timeouts = 0;
      return false;
    }
    recurring.timeouts++;
    if (recurring.timeouts > this.#parts.facts.monitorRetries(slot.id)) return false;
    this.#parts.outbox.log('warn', 'monitor-slow', `monitor of ${slot.id} timed out; retrying`, {
      resource: slot.id,
      timeouts: recurring.timeouts,
    });
    return true;
  }

  /** Handles the exit of a resource's process by running its monitor early. */
  processExited(resource: string, nowMs: number): void {
    const slot = this.#parts.slots.get(resource);
    // Ignore the exit if the resource has already failed and is being recovered, or one crash would count twice.
    for (const { job, reported } of slot?.recurring.values() ?? [])
      if (reported !== undefined && reported.rcCode !== job.targetRc) return;
    if (slot) {
      slot.hasUnexplainedExit = true;
      this.reschedule(slot, nowMs);
    } else this.#logUnmonitoredExit(resource);
  }

  /**
   * Reschedules a resource after an operation has finished or was cancelled. An unexplained process exit triggers a
   * monitor now, because an earlier one may have been cancelled or run too soon. If there is no monitor, the exit is
   * only logged and reported. A probe would release a service that an operator may be about to start again (rule 21).
   */
  reschedule(slot: ResourceSlot, nowMs: number): void {
    if (slot.hasUnexplainedExit && slot.idle) {
      if (slot.recurring.size > 0) slot.bringForward(nowMs);
      else {
        slot.hasUnexplainedExit = false;
        slot.hasUnmonitoredExit = true;
        this.#parts.changes.changed(slot.id);
        if (!this.#parts.facts.expectsMonitor(slot.id)) this.#logUnmonitoredExit(slot.id);
      }
    }
    // Only this resource changed. The deadline must not remain at a time for which it is no longer due.
    while (this.#agenda.at(-1)?.slot === slot) this.#agenda.pop();
    if (slot === this.#later) this.schedule(nowMs);
    else this.#note(slot);
  }

  #logUnmonitoredExit(resource: string): void {
    const node = this.#parts.facts.name;
    const message = `a process of ${resource} exited on ${node}, where the resource is not being monitored`;
    this.#parts.outbox.log('warn', 'process-ended', message, { resource, node });
  }

  /** Fails the command of a recurring operation that is cancelled between a timed-out first run and its retry. */
  #failPendingCommand({ running, queue }: ResourceSlot, recurring: Recurring | undefined): void {
    if (!recurring || !awaitsFirstResult(recurring.job, recurring)) return;
    const { job } = recurring;
    if (running?.job !== job && !queue.includes(job))
      this.#parts.intake.reportJobResult(job, 'failed', OCF.unknown, 'cancelled');
  }
}
