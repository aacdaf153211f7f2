import { type GraphAction, hasFailed, OCF, OP_STATUS } from '@holdfast/model';
import type { AgentResult, FenceResult } from '@holdfast/ports';
import type { Command } from '@holdfast/protocol';
import type { Outbox } from '../outbox.ts';
import { holdingSubject } from '../replicated/configuration-facts.ts';
import { AgentKnowledge } from './agent-knowledge.ts';
import { ChangeLog } from './change-log.ts';
import { CommandIntake } from './command-intake.ts';
import { localJob, makeJob } from './command-job.ts';
import { declaredFailure } from './declared-failure.ts';
import { agentResultOf, runDevice } from './device-operations.ts';
import { agentWords, endedOperation, endingText } from './ended-operation.ts';
import { doubted, isNews, isProbe, isUnanswered, saysStopped } from './job-result.ts';
import type { MemberFacts } from './member-facts.ts';
import type { MemberMemory } from './member-memory.ts';
import { RecurringDesk } from './recurring-desk.ts';
import { type Job, type ResourceSlot, STARTING } from './resource-slot.ts';
import { ResourceSlots } from './resource-slots.ts';
import type { RunIds } from './run-ids.ts';
import { timeoutFor } from './started-copy.ts';
import { TransientAttributes } from './transient-attributes.ts';

/** Operations that change a resource's state and so end its recurring operations. */
const CHANGING: ReadonlySet<string> = new Set([...STARTING, 'stop', 'demote']);

/** Timeout of a probe that no leader asked for. Milliseconds. */
const PROBE_TIMEOUT_MS = 20_000;

/** Reasons why this member ends a run: its authority is lost, the target of a migration is, a newer order came. */
type Ending = 'authority' | 'target' | 'newer';

/** Result of a live migration whose target has ended: as if its agent had found that out. */
const TARGET_ENDED = { opStatus: OP_STATUS.error, rcCode: OCF.unknown, exitReason: 'its target has ended' };

/** Executes commands on this member: rule 7, one job at a time per resource, recurring operations, records. */
export class OperationDesk {
  readonly changes: ChangeLog;
  readonly intake: CommandIntake;
  readonly attributes: TransientAttributes;
  readonly slots: ResourceSlots;
  readonly #recurring: RecurringDesk;
  readonly #agents: AgentKnowledge;
  readonly #facts: MemberFacts;
  readonly #outbox: Outbox;
  readonly #runs = new Map<number, ResourceSlot>();
  readonly #runIds: RunIds;
  /** Results of operations that need no process: fence devices are stopped and probed in memory. */
  #instant: AgentResult[] = [];
  /** Runs that this member has ended itself and whose result is still to come. */
  readonly #ending = new Map<number, Ending>();
  lastCallId: number;
  #activations = 0;

  constructor(facts: MemberFacts, parts: { outbox: Outbox; runIds: RunIds; memory: MemberMemory }) {
    const { outbox, runIds, memory } = parts;
    this.#facts = facts;
    this.changes = new ChangeLog((resource) => memory.note(resource));
    this.attributes = new TransientAttributes(memory.attributes);
    this.lastCallId = memory.lastCallId;
    this.#agents = new AgentKnowledge(outbox, runIds);
    const agents = this.#agents;
    const { changes, attributes } = this;
    this.slots = new ResourceSlots({ memory, agents, changes, attributes });
    this.intake = new CommandIntake(facts, this.changes);
    const { slots, intake } = this;
    const endRun = (slot: ResourceSlot) => this.#end(slot, 'newer');
    this.#recurring = new RecurringDesk({ facts, slots, intake, changes, outbox, endRun });
    this.#outbox = outbox;
    this.#runIds = runIds;
  }

  /** Executes what has become possible or due. */
  advance(nowMs: number, wallMs: number): void {
    for (const command of this.intake.takeReady(nowMs)) this.#admit(command, nowMs, wallMs);
    for (const { slot, job } of this.#recurring.takeDue(nowMs)) this.#begin(slot, job, wallMs);
    for (let ended = this.#instant.shift(); ended; ended = this.#instant.shift()) {
      this.result(ended, nowMs, wallMs);
    }
  }

  nextDeadlineMs(): number {
    return Math.min(this.#recurring.nextDeadlineMs(), this.intake.nextDeadlineMs());
  }

  result(result: AgentResult, nowMs: number, wallMs: number): void {
    if (this.#agents.result(result)) {
      this.slots.completeHistories();
      return;
    }
    const slot = this.#runs.get(result.runId);
    const running = slot?.running;
    this.#runs.delete(result.runId);
    if (!slot || running?.runId !== result.runId) return;
    slot.running = null;
    this.#finish(
      slot,
      running,
      this.#withoutSecrets(slot, running, result),
      nowMs,
      Math.floor(wallMs / 1000),
    );
    this.#beginNext(slot, nowMs, wallMs);
    this.#recurring.goOn(slot, nowMs);
  }

  /** An exit reason goes far: into every status, alerts, and the logs of all members. */
  #withoutSecrets(
    { history }: ResourceSlot,
    { attributes }: NonNullable<ResourceSlot['running']>,
    result: AgentResult,
  ): AgentResult {
    if (result.exitReason === undefined) return result;
    const privateNames = this.#agents.of(history.resource)?.privateNames ?? [];
    return { ...result, exitReason: agentWords(result.exitReason, attributes, privateNames) };
  }

  /** A process of a resource has ended: a monitor is to tell what that means. */
  processEnded(resource: string, nowMs: number): void {
    this.#recurring.processEnded(resource, nowMs);
  }

  /**
   * A resource has failed by the word of somebody, whatever its monitors say, and is recovered for that. Returns false
   * if it does not run here.
   */
  declareFailed(resource: string, by: string, wallMs: number): boolean {
    const slot = this.slots.get(resource) ?? this.slots.get(holdingSubject(resource).resource);
    if (!slot || slot.activeSince === 0) return false;
    const wallSeconds = Math.floor(wallMs / 1000);
    const { name } = this.#facts;
    const { job, executed, result } = declaredFailure(slot, name, ++this.lastCallId, wallSeconds, by);
    slot.history.record(executed, result, wallSeconds);
    this.changes.changed(slot.id);
    this.changes.unsolicited = true;
    this.#countFailure(slot, job, result, wallSeconds);
    return true;
  }

  /** Refuses starts that have not begun, since authority is gone (rule 15). */
  refuseStarts(reason: string): void {
    this.intake.refuseStarts(reason);
    for (const slot of this.slots.all()) {
      for (const job of slot.queue.filter(({ operation }) => STARTING.has(operation))) {
        slot.queue.splice(slot.queue.indexOf(job), 1);
        this.intake.answerJob(job, 'refused', OCF.unknown, reason);
      }
    }
  }

  /**
   * Ends starts under way, and monitors of the resources that are to stop, so that the stops need not wait for them
   * (rule 15). Each is told once.
   */
  makeWayForStops(toStop: readonly string[]): void {
    for (const slot of this.slots.all()) {
      const operation = slot.running?.job.operation ?? '';
      if (STARTING.has(operation) || (operation === 'monitor' && toStop.includes(slot.id)))
        this.#end(slot, 'authority');
    }
  }

  /**
   * Ends the first half of live migrations to targets that may not get the service any more. A slow one could still
   * reach a machine that was reset, as soon as it has booted again, and its next life would not know of it.
   */
  endMigrations(mayGet: (resource: string, target: string) => boolean): void {
    for (const slot of this.#runs.values()) {
      if (slot.running?.job.operation !== 'migrate_to') continue;
      const target = slot.running.job.action.attributes.CRM_meta_migrate_target ?? '';
      if (!mayGet(slot.id, target)) this.#end(slot, 'target');
    }
  }

  /** Ends what is under way for a resource, once. */
  #end({ running, history }: ResourceSlot, because: Ending): void {
    if (!running || this.#ending.has(running.runId)) return;
    const { runId } = running;
    this.#ending.set(runId, because);
    // The start of a fence device is only a look at it, which takes effect nowhere: it may end by itself.
    if (history.resource.class !== 'stonith') this.#outbox.emit({ kind: 'cancelAgent', runId });
    else if (because === 'newer') this.#outbox.emit({ kind: 'cancelFence', runId });
  }

  /** Rule 15: stops (or demotes) a resource on this member's own account. */
  runLocally(resource: string, operation: 'stop' | 'demote', timeoutMs: number, wallMs: number): void {
    const slot = this.slots.toStop(resource);
    if (!slot) return;
    const action: GraphAction = {
      ...slot.lastAction,
      id: 0,
      operation,
      operationKey: `${resource}_${operation}_0`,
      attributes: { ...slot.lastAction.attributes, CRM_meta_timeout: String(timeoutMs) },
    };
    this.#enqueue(slot, localJob(action, timeoutMs, OCF.ok), wallMs);
  }

  /**
   * Probes for copies that earlier records leave open and that no leader will ask about, since the configuration does
   * not name them any more. A copy that is found is reported, and then stopped like anything that was removed.
   */
  lookForLeftovers(isConfigured: (resource: string) => boolean, wallMs: number): void {
    for (const { id, copy, class: standard, provider, type } of [...this.slots.unlooked()]) {
      if (copy === undefined || isConfigured(id)) continue;
      const action: GraphAction = {
        id: 0,
        kind: 'resource',
        operation: 'monitor',
        operationKey: `${id}_monitor_0`,
        resource: { id, class: standard, ...(provider === undefined ? {} : { provider }), type },
        attributes: copy.parameters,
        ...(copy.options === undefined ? {} : { copyOptions: copy.options }),
        downed: [],
      };
      const slot = this.slots.open(action, action.resource!);
      this.#enqueue(slot, localJob(action, PROBE_TIMEOUT_MS, OCF.notRunning), wallMs);
    }
  }

  #admit(command: Command, nowMs: number, wallMs: number): void {
    const { action } = command;
    const { resource, operation } = action;
    if (!resource) return;
    switch (operation) {
      case 'cancel':
        this.#recurring.cancel(command, nowMs);
        return;
      case 'clear_failcount':
        this.slots.cleanup(resource.id);
        this.#recurring.schedule();
        this.intake.answer(command, 'done', OCF.ok, null);
        return;
      case 'delete':
      case 'lrm_delete':
        this.slots.forget(resource.id);
        this.intake.answer(command, 'done', OCF.ok, null);
        return;
      default: {
        const job = makeJob(command);
        if (job.intervalMs > 0 && job.targetRc !== OCF.notRunning && !this.slots.get(resource.id)) {
          // The copy it was found with was that of another name, say, and has ended since: that is no failure.
          this.intake.refuse(command, 'it has no record here any more');
          // A leader that orders this may go by a record, and would order it again without end.
          this.changes.dropped(resource.id);
        } else this.#enqueue(this.slots.open(action, resource), job, wallMs);
      }
    }
  }

  #enqueue(slot: ResourceSlot, job: Job, wallMs: number): void {
    if (job.intervalMs > 0) this.#recurring.order(slot, job);
    else if (CHANGING.has(job.operation)) this.#recurring.endAll(slot);
    if (slot.running) slot.queue.push(job);
    else this.#begin(slot, job, wallMs);
  }

  #beginNext(slot: ResourceSlot, nowMs: number, wallMs: number): void {
    while (slot.running === null) {
      const job = slot.queue.shift();
      if (!job) return;
      // It may have become void while it waited.
      if (job.intervalMs > 0 && !slot.recurringOf(job)) {
        this.intake.answerJob(job, 'failed', OCF.unknown, 'cancelled');
        continue;
      }
      const { token, action } = job;
      const refusal = token ? this.intake.refusalAfterWait({ token, action }, nowMs) : null;
      if (refusal === null) this.#begin(slot, job, wallMs);
      else {
        this.intake.answerJob(job, 'refused', OCF.unknown, refusal);
        slot.keepWatching(job, nowMs);
      }
    }
  }

  #begin(slot: ResourceSlot, job: Job, wallMs: number): void {
    const runId = this.#runIds.next();
    const beganAt = Math.floor(wallMs / 1000);
    const { resource } = slot.history;
    const before = { copy: slot.copy, stopped: slot.activeSince === 0 };
    const attributes = slot.attributesFor(job);
    const isRepeat = slot.recurringOf(job)?.reported !== undefined;
    const knowsEnd = slot.hasOpenEnd;
    slot.running = { runId, job, callId: ++this.lastCallId, beganAt, attributes, before, isRepeat, knowsEnd };
    this.#runs.set(runId, slot);
    if (STARTING.has(job.operation)) slot.activeSince = slot.activeSince || ++this.#activations;
    // The leader hears of such an operation as pending, also of a stop on this member's own account.
    if (job.intervalMs === 0 && job.operation !== 'notify') {
      slot.history.recordPending(this.#executed(slot, slot.running, OP_STATUS.pending));
      this.changes.changed(slot.id);
    }
    if (resource.class === 'stonith') {
      const instant = runDevice(slot, job, runId, this.#outbox);
      if (instant) this.#instant.push(instant);
      return;
    }
    if (job.operation === 'stop' && slot.untouched) {
      this.#instant.push({ runId, rcCode: OCF.ok, opStatus: OP_STATUS.done, execTimeMs: 0, queueTimeMs: 0 });
      return;
    }
    if (job.operation === 'start') this.#agents.want(resource);
    this.#outbox.emit({
      kind: 'runAgent',
      run: {
        runId,
        class: resource.class,
        ...(resource.provider ? { provider: resource.provider } : {}),
        type: resource.type,
        resource: resource.id,
        operation: job.operation,
        intervalMs: job.intervalMs,
        timeoutMs: timeoutFor(job.operation, job.timeoutMs, slot.copy),
        attributes,
      },
    });
  }

  /** Takes in a fence agent's answer. Returns false if the agent was not started for a device resource. */
  deviceResult(result: FenceResult, nowMs: number, wallMs: number): boolean {
    const slot = this.#runs.get(result.runId);
    if (!slot) return false;
    this.result(agentResultOf(slot, result), nowMs, wallMs);
    return true;
  }

  #finish(
    slot: ResourceSlot,
    running: NonNullable<ResourceSlot['running']>,
    told: AgentResult,
    nowMs: number,
    wallSeconds: number,
  ): void {
    const { job } = running;
    if (job.operation === 'notify') {
      this.#notified(slot, job, told);
      return;
    }
    if (this.slots.isAnothersEnd(slot, job, told)) {
      if (job.token) this.intake.answerJob(job, 'failed', told.rcCode, 'it ends under another name');
      this.slots.lose(slot.id);
      return;
    }
    const because = told.opStatus === OP_STATUS.cancelled ? this.#ending.get(running.runId) : undefined;
    this.#ending.delete(running.runId);
    const isEnded = because === 'authority';
    const result = because === 'target' ? { ...told, ...TARGET_ENDED } : doubted(slot, job, told);
    if (told.unknown && STARTING.has(job.operation)) slot.unended = true;
    // One that was ordered anew meanwhile is still to run, and to be answered.
    const recurring = slot.recurringOf(job);
    if (job.intervalMs > 0 && recurring) recurring.nextAtMs = nowMs + job.intervalMs;
    // Cancelled for a newer command, or no longer wanted: it says nothing about the resource.
    if (job.intervalMs > 0 && (!recurring || result.opStatus === OP_STATUS.cancelled)) {
      if (!running.isRepeat) this.intake.answerJob(job, 'failed', result.rcCode, 'cancelled');
      return;
    }
    if (recurring && job.intervalMs > 0 && this.#recurring.isAskedAgain(slot, recurring, result)) {
      recurring.nextAtMs = nowMs;
      return;
    }
    slot.noteLook(running, result);
    if (this.#isGone(slot, job, result) && !slot.isNamedBy(job.action)) {
      // Nothing is left of what was started here; what the configuration names now may still be here.
      this.slots.beginAnew(slot, job.action.resource!);
      this.#begin(slot, job, wallSeconds * 1000);
      return;
    }
    const ended = slot.copy;
    slot.noteCopy(running, result);
    if (job.operation === 'stop' && ended && slot.copy === undefined)
      this.slots.forgetSame(slot, ended, !this.#facts.isConfigured(slot.id));
    this.#noteActivity(slot, job, result);
    if (isEnded) {
      // Ended by this member, not failed; whether it took effect is open, and the stop that follows will tell.
      slot.history.record(this.#executed(slot, running, result.opStatus), result, wallSeconds);
      this.changes.changed(slot.id);
      this.intake.answerJob(job, 'failed', result.rcCode, 'ended because authority was lost');
      // A probe without an answer is no record at all: there will be another.
      if (job.operation === 'monitor') this.slots.lose(slot.id);
      return;
    }
    if (recurring && job.intervalMs > 0 && !isNews(recurring, result) && !isUnanswered(job, recurring))
      return;
    const failed = hasFailed(result.opStatus, result.rcCode, job.targetRc);
    slot.history.record(this.#executed(slot, running, result.opStatus), result, wallSeconds);
    this.changes.changed(slot.id);
    this.#tell(slot, running, result);
    if (failed) this.#countFailure(slot, job, result, wallSeconds);
    if (job.token && !recurring?.reported) {
      this.intake.answerJob(job, failed ? 'failed' : 'done', result.rcCode, result.exitReason ?? null);
    } else {
      this.changes.unsolicited = true;
    }
    if (recurring && job.intervalMs > 0)
      recurring.reported = { rcCode: result.rcCode, opStatus: result.opStatus };
  }

  #tell(
    { id: resource, history }: ResourceSlot,
    running: NonNullable<ResourceSlot['running']>,
    result: AgentResult,
  ): void {
    const { job, attributes } = running;
    const privateNames = this.#agents.of(history.resource)?.privateNames ?? [];
    const ended = { resource, node: this.#facts.name, job, result, attributes, privateNames };
    const told = endedOperation(ended);
    if (told) this.#outbox.log('debug', 'operation-ended', endingText(told), told);
  }

  /** Answers a notification. Its failure says nothing about the resource: not every agent has the action. */
  #notified(slot: ResourceSlot, job: Job, { rcCode, opStatus, exitReason }: AgentResult): void {
    if (hasFailed(opStatus, rcCode, OCF.ok) && rcCode !== OCF.unimplemented) {
      const reason = exitReason ?? null;
      const fields = { resource: slot.id, rcCode, opStatus, reason };
      this.#outbox.log('info', 'notification-failed', `${slot.id} did not take a notification`, fields);
    }
    this.intake.answerJob(job, 'done', rcCode, null);
  }

  /** True for a probe that found no copy, or no agent where no copy was ever granted. */
  #isGone(slot: ResourceSlot, job: Job, result: AgentResult): boolean {
    if (!isProbe(job)) return false;
    return saysStopped(job, result) || (result.rcCode === OCF.notInstalled && !this.#mayHold(slot));
  }

  /** True if a resource was neither granted to this member nor found here: it does not run, whatever its agent says. */
  #neverRan(slot: ResourceSlot): boolean {
    return slot.copy === undefined && !this.#mayHold(slot);
  }

  #mayHold(slot: ResourceSlot): boolean {
    return this.#facts.mayHold(holdingSubject(slot.id).resource);
  }

  #noteActivity(slot: ResourceSlot, job: Job, result: AgentResult): void {
    if (saysStopped(job, result) || slot.untouched || this.#isGone(slot, job, result) || this.#neverRan(slot))
      slot.activeSince = 0;
    else slot.activeSince = slot.activeSince || ++this.#activations;
  }

  #countFailure(slot: ResourceSlot, job: Job, result: AgentResult, wallSeconds: number): void {
    if (isProbe(job) || (job.operation === 'stop' && this.#neverRan(slot))) return;
    const fatal = job.operation === 'stop' || (job.operation === 'start' && this.#facts.startFailureIsFatal);
    const { operation, intervalMs } = job;
    this.attributes.countFailure({ resource: slot.id, operation, intervalMs, fatal, wallSeconds });
    this.#outbox.log('warn', 'operation-failed', `${operation} of ${slot.id} failed`, {
      resource: slot.id,
      operation,
      intervalMs,
      rcCode: result.rcCode,
      opStatus: result.opStatus,
      reason: result.exitReason ?? null,
    });
  }

  #executed(slot: ResourceSlot, running: NonNullable<ResourceSlot['running']>, status: number) {
    const { job, callId, beganAt, attributes } = running;
    return {
      // A recurring operation is known by what was asked for, any other by what it was done with.
      action: job.intervalMs > 0 ? job.action : { ...job.action, attributes },
      operation: job.operation,
      intervalMs: job.intervalMs,
      callId: status === OP_STATUS.pending ? -1 : callId,
      targetRc: job.targetRc,
      transitionKey: job.transitionKey,
      node: this.#facts.name,
      beganAt,
      resource: slot.id,
    };
  }
}
