import { OCF, OP_STATUS } from '@holdfast/model';
import type { ActionOutcome, AgentResult, AgentRun } from '@holdfast/ports';
import { isOwnDatabaseAgent } from '@holdfast/replication';
import {
  countRestore,
  deletedTooOften,
  isDeletedAddress,
  restoreRun,
  resultOfRestore,
} from './address-restore.ts';
import type { MemberFacts } from './member-facts.ts';
import { checkRun, needsCheck, resultOfStep } from './migration-check.ts';
import type { ResourceSlot } from './resource-slot.ts';
import type { AgentOutbox, Runner } from './runner.ts';

type Running = NonNullable<ResourceSlot['running']>;

const ACTIVE_CODES: readonly number[] = [OCF.ok, OCF.promoted, OCF.degraded, OCF.degradedPromoted];

export interface EndedRun {
  readonly slot: ResourceSlot;
  readonly running: Running;
  readonly result: AgentResult;
  /** Whether this node has cancelled the run, which may have finished nevertheless. */
  readonly isCancelled: boolean;
}

/**
 * Gives a job two runs of its agent before anything is reported: a probe after a failed migration or before a reload,
 * or a start after a monitor has missed a virtual IP. The job keeps its slot, so no other operation comes in between.
 */
export class FollowUpRuns {
  readonly #facts: MemberFacts;
  readonly #outbox: AgentOutbox;
  readonly #runner: Runner;

  constructor(facts: MemberFacts, outbox: AgentOutbox, runner: Runner) {
    this.#facts = facts;
    this.#outbox = outbox;
    this.#runner = runner;
  }

  /** Begins the second run of a job, if it needs one, and returns the id of that run. */
  begin(ended: EndedRun, nowMs: number): number | undefined {
    const { slot, running, result } = ended;
    if (needsCheck(running, result) && this.#facts.checksMigration(slot.id))
      return this.#run(slot, { ...running, failure: result }, checkRun);
    if (this.#mayRestore(ended, nowMs) && countRestore(slot, nowMs))
      return this.#run(slot, { ...running, restores: true }, restoreRun);
    return undefined;
  }

  /**
   * Begins a reload with a probe, and returns false if it needs none. The service may have been moved by hand, and some
   * OCF agents would start it again. No unit, init script or agent of a database does.
   */
  probesFirst(slot: ResourceSlot): boolean {
    const running = slot.running!;
    const { resource } = slot.history;
    if (running.job.operation !== 'reload' || resource.class !== 'ocf' || isOwnDatabaseAgent(resource))
      return false;
    slot.running = { ...running, precedesReload: true };
    this.#outbox.emit({ kind: 'runAgent', run: checkRun(slot, running) });
    return true;
  }

  /** Returns the outcome of a requested action, or the id of its next run if a probe has found the service. */
  afterRequestedRun({ slot, running, result, isCancelled }: EndedRun): ActionOutcome | number {
    if (!running.precedesReload) return result;
    if (isCancelled) return { refusal: 'busy' };
    if (result.rcCode === OCF.notRunning) return { refusal: 'notRunning' };
    if (result.opStatus !== OP_STATUS.done || !ACTIVE_CODES.includes(result.rcCode)) return result;
    const { precedesReload: _, ...reload } = running;
    slot.running = { ...reload, runId: this.#runner.next() };
    return slot.running.runId;
  }

  /** Returns the result of a job whose last run has ended. */
  conclude(ended: EndedRun, nowMs: number): AgentResult {
    const { slot, running, result } = ended;
    if (this.#mayRestore(ended, nowMs)) return deletedTooOften(result);
    if (!running.restores) return resultOfStep(running, result);
    if (result.unknown) slot.hasStuckStart = true;
    if (result.opStatus === OP_STATUS.done && result.rcCode === OCF.ok) {
      const fields = { resource: slot.id, node: this.#facts.name };
      const message = `the address of ${slot.id} was deleted on ${fields.node}, and has been restored`;
      this.#outbox.log('warn', 'address-restored', message, fields);
    }
    return resultOfRestore(result);
  }

  #mayRestore({ slot, running, result, isCancelled }: EndedRun, nowMs: number): boolean {
    return !isCancelled && isDeletedAddress(slot, running, result) && this.#facts.mayRestore(slot.id, nowMs);
  }

  #run(slot: ResourceSlot, next: Running, runOf: (slot: ResourceSlot, running: Running) => AgentRun): number {
    slot.running = { ...next, runId: this.#runner.next() };
    this.#outbox.emit({ kind: 'runAgent', run: runOf(slot, slot.running) });
    return slot.running.runId;
  }
}
