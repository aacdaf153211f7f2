import {
  type EndingTimeout,
  type GraphAction,
  hasFailed,
  OCF,
  OP_STATUS,
  ownershipSubject,
  STARTING,
} from '@holdfast/model';
import { type ActionOutcome, type AgentResult, assert, type FenceResult } from '@holdfast/ports';
import { isOwnDatabaseAgent } from '@holdfast/replication';
import { whyRefused } from './action-permission.ts';
import { AgentMetadataCache } from './agent-metadata-cache.ts';
import { AwaitedGrants } from './awaited-grants.ts';
import { BrokenAgentRecovery, withBrokenAgent } from './broken-agent-recovery.ts';
import { ChangeLog } from './change-log.ts';
import { CommandIntake } from './command-intake.ts';
import { localJob, localStopJob, makeJob, requestedJob, restartStepJob } from './command-job.ts';
import { declaredFailure, INTERRUPTED } from './declared-failure.ts';
import { agentResultOf, runDevice } from './device-operations.ts';
import { FailureCounter } from './failure-counter.ts';
import { FollowUpRuns } from './follow-up-runs.ts';
import {
  awaitsFirstResult,
  failIfStartStuck,
  GIVING_UP,
  hasResultChanged,
  isDeferredPromotion,
  isProbe,
  isUnrecorded,
  reportsStopped,
  withoutInstance,
  withoutRelease,
  withTargetGone,
} from './job-result.ts';
import type { MemberFacts } from './member-facts.ts';
import * as check from './migration-check.ts';
import { scheduleNextRun, standInResult } from './monitor-delay.ts';
import { MonitorScheduler } from './monitor-scheduler.ts';
import { needsMetadata } from './operation-digests.ts';
import { logNotification, logOperation } from './operation-event.ts';
import type { PersistedNodeState } from './persisted-node-state.ts';
import { probeOf } from './persisted-resource.ts';
import {
  type ActionRequest,
  CHANGING,
  examinesCrashedPrimary,
  hasReportedFailure,
  type Job,
  ResourceSlot,
} from './resource-slot.ts';
import { ResourceSlots } from './resource-slots.ts';
import type { AgentOutbox, Runner } from './runner.ts';
import { startedInstanceOf, timeoutFor } from './started-instance.ts';
import { TransientAttributes } from './transient-attributes.ts';

/** Why this node cancels a run: it lost authority, a migration target is gone, or a newer command superseded it. */
type CancelReason = 'authority' | 'target' | 'newer';

/** Executes commands on this node, one job at a time per resource, and records the results in its history (rule 7). */
export class OperationExecutor {
  readonly changes: ChangeLog;
  readonly intake: CommandIntake;
  readonly attributes: TransientAttributes;
  readonly slots: ResourceSlots;
  readonly #recurring: MonitorScheduler;
  readonly #followUps: FollowUpRuns;
  readonly #grants: AwaitedGrants;
  readonly #agents: AgentMetadataCache;
  readonly #broken: BrokenAgentRecovery;
  readonly #failures: FailureCounter;
  readonly #facts: MemberFacts;
  readonly #outbox: AgentOutbox;
  readonly #runs = new Map<number, ResourceSlot>();
  readonly #runner: Runner;
  /** Results of operations that need no process, such as stopping or probing a fence device. */
  #instant: AgentResult[] = [];
  /** Runs that this node has cancelled and whose result is still outstanding. */
  readonly #cancelling = new Map<number, CancelReason>();
  lastCallId: number;
  #activations: number;

  constructor(
    facts: MemberFacts,
    parts: { outbox: AgentOutbox; runner: Runner; memory: PersistedNodeState },
  ) {
    const { outbox, runner, memory } = parts;
    this.#facts = facts;
    this.changes = new ChangeLog((resource) => memory.note(resource));
    this.attributes = new TransientAttributes(memory.attributes);
    this.#failures = new FailureCounter(facts, this.attributes, outbox);
    this.lastCallId = memory.lastCallId;
    this.#agents = new AgentMetadataCache(outbox, runner, () => this.slots.completeHistories());
    const { changes, attributes } = this;
    this.slots = new ResourceSlots({ memory, agents: this.#agents, changes, attributes });
    this.#activations = this.slots
      .inherited()
      .reduce((max, { activeSince = 1 }) => Math.max(max, activeSince), 0);
    this.intake = new CommandIntake(facts, this.changes);
    const { slots, intake } = this;
    const endRun = (slot: ResourceSlot) => this.#cancel(slot, 'newer');
    this.#recurring = new MonitorScheduler({ facts, slots, intake, changes, outbox, endRun });
    this.#broken = new BrokenAgentRecovery(slots, outbox, runner, (nowMs) => this.#recurring.schedule(nowMs));
    this.#followUps = new FollowUpRuns(facts, outbox, runner);
    this.#grants = new AwaitedGrants(facts);
    this.#outbox = outbox;
    this.#runner = runner;
  }

  advance(nowMs: number, wallMs: number): void {
    for (const command of this.intake.takeReady(nowMs)) this.admit(command, nowMs, wallMs);
    for (const { slot, job } of this.#recurring.takeDue(nowMs)) this.#start(slot, job, wallMs);
    for (const [slot, refusal] of this.#grants.takeDecided(nowMs)) {
      if (refusal) this.#endRequested(slot, { refusal }, nowMs, wallMs);
      else this.#runAgent(slot);
    }
    this.#broken.advance(nowMs);
    this.#failures.review();
    for (let ended = this.#instant.shift(); ended; ended = this.#instant.shift())
      this.result(ended, nowMs, wallMs);
  }

  nextDeadlineMs(): number {
    return Math.min(
      this.#recurring.nextDeadlineMs(),
      this.intake.nextDeadlineMs(),
      this.#broken.nextDeadlineMs(),
      this.#grants.nextDeadlineMs(),
    );
  }

  result(result: AgentResult, nowMs: number, wallMs: number): void {
    if (this.#runner.deliver(result, nowMs)) return;
    const slot = this.#runs.get(result.runId);
    const running = slot?.running;
    this.#runs.delete(result.runId);
    if (!slot || running?.runId !== result.runId) return;
    const ended = { slot, running, result, isCancelled: this.#cancelling.has(result.runId) };
    if (running.job.request) {
      const next = this.#followUps.afterRequestedRun(ended);
      if (typeof next === 'number') {
        this.#runs.set(next, slot);
        this.#runAgent(slot);
      } else this.#endRequested(slot, next, nowMs, wallMs);
      return;
    }
    const own = this.#cancelling.get(result.runId) === 'target' ? withTargetGone(result) : result;
    const nextRunId = this.#followUps.begin({ ...ended, result: own }, nowMs);
    if (nextRunId !== undefined) {
      this.#cancelling.delete(result.runId);
      this.#runs.set(nextRunId, slot);
      return;
    }
    slot.running = null;
    this.#finish(slot, running, this.#followUps.conclude(ended, nowMs), nowMs, wallMs);
    if (check.isConclusiveCheck(running, result)) {
      const probe = { ...running, job: check.checkJob(running), callId: ++this.lastCallId };
      this.#finish(slot, { ...probe, attributes: probe.job.action.attributes }, result, nowMs, wallMs);
      const isRepeated = slot.queue.some(({ operation }) => operation === 'migrate_to');
      if (result.rcCode === OCF.ok && !isRepeated) slot.migration = 'failed';
    }
    this.#startNext(slot, nowMs, wallMs);
    this.#recurring.reschedule(slot, nowMs);
  }

  processExited(resource: string, nowMs: number): void {
    const slot = this.slots.get(resource);
    if (slot) this.#failures.hasWorked(slot, nowMs);
    this.#recurring.processExited(resource, nowMs);
  }

  /** Marks a resource as failed on request, so that it is recovered. Returns false if it is not running here. */
  declareFailed(resource: string, by: string, nowMs: number, wallMs: number): boolean {
    const slot = this.slots.get(resource) ?? this.slots.get(ownershipSubject(resource).resource);
    if (!slot || slot.activeSince === 0) return false;
    const { job, result } = this.#recordFailure(slot, by, wallMs);
    this.#failures.count(slot, job, result, { nowMs, wallMs });
    return true;
  }

  #recordFailure(slot: ResourceSlot, by: string, wallMs: number): ReturnType<typeof declaredFailure> {
    const wallSeconds = Math.floor(wallMs / 1000);
    const failure = declaredFailure(slot, this.#facts.name, ++this.lastCallId, wallSeconds, by);
    slot.endClearance(true);
    slot.history.record(failure.executed, failure.result, wallSeconds);
    this.changes.changed(slot.id);
    this.changes.unsolicited = true;
    return failure;
  }

  /** Clears the failures of an instance, so that it is probed and tried again. */
  retry(id: string, wallMs: number): void {
    this.#failures.retry(id, wallMs, () => this.slots.cleanupByOperator(id));
  }

  /** Refuses the starts that have not begun, because this node has lost its authority (rule 15). */
  refuseStarts(reason: string): void {
    this.intake.refuseStarts(reason);
    for (const slot of this.slots.all()) {
      for (const job of slot.queue.filter(({ operation, request }) => STARTING.has(operation) && !request)) {
        slot.queue.splice(slot.queue.indexOf(job), 1);
        this.intake.reportJobResult(job, 'refused', OCF.unknown, reason);
      }
    }
  }

  /**
   * Cancels the starts in progress, and the monitors of the resources to be stopped, so that the stops need not wait
   * for them (rule 15). Each run is cancelled only once.
   */
  cancelBeforeStops(toStop: readonly string[]): void {
    for (const slot of this.slots.all()) {
      const operation = slot.running?.job.operation ?? '';
      const isOrderedStart = STARTING.has(operation) && slot.running?.job.token !== null;
      const isOwnStart = operation === 'start' && slot.running?.job.onRestartStep !== undefined;
      const isRequested = slot.running?.job.request !== undefined && operation !== 'stop';
      if (
        isOrderedStart ||
        ((operation === 'monitor' || isOwnStart || isRequested) && toStop.includes(slot.id))
      )
        this.#cancel(slot, 'authority');
    }
  }

  /**
   * Cancels each `migrate_to` whose target may no longer receive the service. A slow migration could still reach a
   * target that was reset, once it has booted again, and the new incarnation would not know about the instance.
   */
  cancelMigrations(mayReceive: (resource: string, target: string) => boolean): void {
    for (const slot of this.#runs.values()) {
      if (slot.running?.job.operation !== 'migrate_to' || slot.running.failure) continue;
      const target = slot.running.job.action.attributes.CRM_meta_migrate_target ?? '';
      if (!mayReceive(slot.id, target)) this.#cancel(slot, 'target');
    }
  }

  /** Cancels the running operation of a resource, at most once. */
  #cancel({ running, history }: ResourceSlot, because: CancelReason): void {
    if (!running || this.#cancelling.has(running.runId)) return;
    const { runId } = running;
    this.#cancelling.set(runId, because);
    // A fence device's start is only a check with no side effects, so it is left to finish unless superseded.
    if (history.resource.class !== 'stonith') this.#outbox.emit({ kind: 'cancelAgent', runId });
    else if (because === 'newer') this.#outbox.emit({ kind: 'cancelFence', runId });
  }

  /** Stops or demotes a resource on this node's own initiative (rule 15). */
  runLocally(resource: string, operation: 'stop' | 'demote', timeout: EndingTimeout, wallMs: number): void {
    const slot = this.slots.toStop(resource);
    if (slot) this.#enqueue(slot, localStopJob(slot, operation, timeout), wallMs);
  }

  /** Runs a stop or start of an idle instance that is being restarted in place. No report shows that stop (rule 15). */
  runRestartStep(
    slot: ResourceSlot,
    action: GraphAction,
    wallMs: number,
    onEnd: (isDone: boolean) => void,
  ): void {
    assert(
      slot.idle && slot.isRestarting && slot.isKept,
      'only a kept instance is restarted in place (rule 15)',
    );
    slot.interruption ??= 'unrecorded';
    this.#start(slot, restartStepJob(slot, action, onEnd), wallMs);
  }

  /** Lets the monitors run again after a restart in place. An instance that it has left stopped counts as failed. */
  endRestart(slot: ResourceSlot, nowMs: number, wallMs: number): void {
    slot.isRestarting = false;
    if (this.slots.get(slot.id) !== slot) return;
    if (slot.interruption && !slot.needsRestart && !slot.isGivenUp) {
      this.#recordFailure(slot, INTERRUPTED, wallMs);
      slot.interruption = 'recorded';
    }
    this.#recurring.reschedule(slot, nowMs);
  }

  /**
   * Probes for instances that earlier records show as possibly active, and that no leader will probe because they are
   * no longer configured. An instance that is found is reported, and then stopped like any removed resource.
   */
  probeOrphans(isConfigured: (resource: string) => boolean, wallMs: number): void {
    for (const persisted of [...this.slots.unprobed()]) {
      if (persisted.copy === undefined || isConfigured(persisted.id)) continue;
      const action = probeOf(persisted);
      const slot = this.slots.open(action, action.resource!);
      this.#enqueue(slot, localJob(action, check.PROBE_TIMEOUT_MS, OCF.notRunning), wallMs);
    }
  }

  /** Begins or queues an action. It has no token if this node runs it on its own initiative (rule 30). */
  admit(command: Pick<Job, 'action' | 'token'>, nowMs: number, wallMs: number): void {
    const { action } = command;
    const { resource, operation } = action;
    if (!resource) return;
    switch (operation) {
      case 'cancel':
        this.#recurring.cancel(command, nowMs);
        return;
      case 'clear_failcount': {
        const slot = this.slots.get(resource.id);
        if (slot?.hasFailedMonitor || slot?.history.isDemotedAfterFailure) slot.clearance = 'pending';
        this.slots.cleanup(resource.id);
        this.#recurring.schedule(nowMs);
        this.intake.reportJobResult(command, 'done', OCF.ok, null);
        return;
      }
      case 'delete':
      case 'lrm_delete':
        this.slots.forget(resource.id);
        this.intake.reportJobResult(command, 'done', OCF.ok, null);
        return;
      default: {
        const job = makeJob(command);
        if (job.intervalMs > 0 && job.targetRc !== OCF.notRunning && !this.slots.get(resource.id)) {
          // Refuse the monitor: the instance may have belonged to another resource name and stopped, which is not a
          // failure.
          const reason = 'the resource no longer has a history on this node';
          this.intake.reportJobResult(command, 'refused', OCF.unknown, reason);
          // Report the history as removed, or a leader that relies on a stale one would repeat this command forever.
          this.changes.dropped(resource.id);
        } else this.#enqueue(this.slots.open(action, resource), job, wallMs);
      }
    }
  }

  /** Runs an action for an operator, in the queue of its resource. */
  request(
    request: ActionRequest,
    respond: (outcome: ActionOutcome) => void,
    nowMs: number,
    wallMs: number,
  ): void {
    const job = requestedJob(request, respond);
    const { resource } = request;
    const known = this.slots.get(resource.id) ?? this.slots.get(ownershipSubject(resource.id).resource);
    const refusal = whyRefused(this.#facts, known, job, nowMs);
    if (refusal) {
      respond({ refusal });
      return;
    }
    // A resource that does not exist yet must get no history, or it would not be probed.
    const slot =
      request.action === 'prepare'
        ? new ResourceSlot({ ...job.action, resource })
        : (known ?? this.slots.open(job.action, resource));
    const { id } = slot;
    const named = { ...job, action: { ...job.action, resource: { ...resource, id } } };
    if (slot.running) slot.queue.push(named);
    else this.#beginRequested(slot, named, nowMs, wallMs);
  }

  #beginRequested(slot: ResourceSlot, job: Job, nowMs: number, wallMs: number): void {
    if (!isUnrecorded(job)) this.#makeWay(slot, job);
    this.#occupy(slot, job, wallMs);
    if (STARTING.has(job.operation) && !job.request?.isForced) this.#grants.add(slot, job, nowMs);
    else if (!this.#followUps.probesFirst(slot)) this.#runAgent(slot);
  }

  /**
   * Ends a requested action. Its result goes to the operator and the cluster's history, and is no failure of the
   * resource. If it was meant to change the role, a probe finds out what it has done, and replaces its pending record.
   */
  #endRequested(slot: ResourceSlot, outcome: ActionOutcome, nowMs: number, wallMs: number): void {
    const running = slot.running!;
    const { job, runId } = running;
    slot.running = null;
    this.#runs.delete(runId);
    this.#cancelling.delete(runId);
    if (!('refusal' in outcome)) {
      if (outcome.unknown && !GIVING_UP.has(job.operation)) slot.hasStuckStart = true;
      if (job.operation === 'stop') slot.isStoppedByHand = true;
      logOperation(this.#outbox, { resource: slot.id, node: this.#facts.name, job, result: outcome });
    }
    job.request?.respond(outcome);
    if (!isUnrecorded(job)) slot.queue.unshift(check.checkJob(running));
    // A series of requests must not keep a failure from being noticed.
    const monitor = slot.queue[0]?.request && slot.dueJob(nowMs);
    if (monitor) this.#start(slot, monitor, wallMs);
    this.#startNext(slot, nowMs, wallMs);
    this.#recurring.reschedule(slot, nowMs);
  }

  #enqueue(slot: ResourceSlot, job: Job, wallMs: number): void {
    this.#makeWay(slot, job);
    const refusal = slot.running ? null : slot.takeRefusal(job);
    if (refusal !== null) this.intake.reportJobResult(job, 'refused', OCF.unknown, refusal);
    else if (slot.running) slot.queue.splice(this.#placeInQueue(slot, job), 0, job);
    else this.#start(slot, job, wallMs);
  }

  /** A recovery does not wait for a backlog of reloads. A job that gives the instance up has them refused instead. */
  #placeInQueue({ queue }: ResourceSlot, { operation }: Job): number {
    return GIVING_UP.has(operation) ? queue.length : queue.findLastIndex((each) => !isUnrecorded(each)) + 1;
  }

  /** Ends what a job supersedes. */
  #makeWay(slot: ResourceSlot, job: Job): void {
    slot.isRestarting = false;
    if (GIVING_UP.has(job.operation)) {
      if (job.operation === 'migrate_to') slot.migration = 'ordered';
      else slot.isGivenUp = true;
      // A recovery does not wait for a reload.
      if (slot.running && isUnrecorded(slot.running.job)) this.#cancel(slot, 'newer');
    }
    if (job.intervalMs > 0) this.#recurring.register(slot, job);
    else if (CHANGING.has(job.operation)) this.#recurring.cancelAll(slot, job.operation);
  }

  #startNext(slot: ResourceSlot, nowMs: number, wallMs: number): void {
    while (slot.running === null) {
      const job = slot.queue.shift();
      if (!job) return;
      // The job may have been cancelled or superseded while it was queued.
      if (job.intervalMs > 0 && !slot.recurringOf(job)) {
        this.intake.reportJobResult(job, 'failed', OCF.unknown, 'cancelled');
        continue;
      }
      const { token, action, request } = job;
      if (request) {
        const refusal = whyRefused(this.#facts, slot, job, nowMs);
        if (refusal) request.respond({ refusal });
        else this.#beginRequested(slot, job, nowMs, wallMs);
        continue;
      }
      if (!token && STARTING.has(job.operation) && !this.#facts.prefersAvailability(slot.id)) continue;
      const refusal =
        (token && this.intake.refusalAfterWait({ token, action }, nowMs)) ?? slot.takeRefusal(job);
      if (refusal === null) this.#start(slot, job, wallMs);
      else {
        this.intake.reportJobResult(job, 'refused', OCF.unknown, refusal);
        slot.keepMonitoring(job, nowMs);
      }
    }
  }

  #start(slot: ResourceSlot, job: Job, wallMs: number): void {
    const runId = this.#occupy(slot, job, wallMs);
    const standIn = standInResult(slot, job, runId);
    if (standIn || slot.history.resource.class === 'stonith') {
      const instant = standIn ?? runDevice(slot, job, runId, this.#outbox);
      if (instant) this.#instant.push(instant);
    } else if (job.operation === 'stop' && slot.untouched)
      this.#instant.push({ runId, rcCode: OCF.ok, opStatus: OP_STATUS.done, execTimeMs: 0, queueTimeMs: 0 });
    else this.#runAgent(slot);
  }

  /** Makes a job the running one of its slot, and returns the id of its run. */
  #occupy(slot: ResourceSlot, job: Job, wallMs: number): number {
    const runId = this.#runner.next();
    const beganAt = Math.floor(wallMs / 1000);
    const { resource } = slot.history;
    const before = { instance: slot.instance, stopped: slot.activeSince === 0 };
    const own = job.onRestartStep ? job.action.attributes : slot.attributesFor(job);
    const meta = this.#facts.currentMeta(resource);
    // The monitors of a database can restart its server, and go on while it is unmanaged (rule 21).
    const isHandsOff = isOwnDatabaseAgent(resource) && this.#facts.ownStopTimeout(slot.id) === undefined;
    const attributes = meta ? { ...own, ...meta, ...(isHandsOff && { CRM_meta_hands_off: 'true' }) } : own;
    const isRepeat = slot.recurringOf(job)?.reported !== undefined;
    const startedAfterExit = slot.hasUnexplainedExit;
    if (job.operation === 'monitor') slot.monitorTimeoutMs = job.timeoutMs;
    slot.running = {
      runId,
      job,
      callId: ++this.lastCallId,
      beganAt,
      attributes,
      before,
      isRepeat,
      startedAfterExit,
    };
    this.#runs.set(runId, slot);
    if (STARTING.has(job.operation)) slot.activeSince = slot.activeSince || ++this.#activations;
    const isOrderedStart = job.token !== null && /^(start|migrate_from)$/.test(job.operation);
    if (isOrderedStart) {
      slot.isGivenUp = slot.queue.some(({ operation }) => GIVING_UP.has(operation));
      slot.migration = undefined;
      slot.interruption = undefined;
    }
    // A one-time operation is reported to the leader as pending, even a stop on this node's own initiative.
    // A forced start of an instance that runs is not: its record would say that the instance is unpromoted.
    const isRepeatedStart = job.request !== undefined && job.operation === 'start' && !before.stopped;
    const hasRecord =
      job.operation !== 'notify' && !job.onRestartStep && !isUnrecorded(job) && !isRepeatedStart;
    if (job.intervalMs === 0 && hasRecord) {
      slot.history.recordPending(this.#executed(slot, slot.running, OP_STATUS.pending));
      this.changes.changed(slot.id);
    }
    return runId;
  }

  #runAgent({ running, history: { resource }, instance }: ResourceSlot): void {
    const { runId, job, attributes } = running!;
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
        timeoutMs: job.request ? job.timeoutMs : timeoutFor(job.operation, job.timeoutMs, instance),
        attributes,
        ...(job.request && { isWatched: true }),
      },
    });
    if (needsMetadata(job.operation)) this.#agents.request(resource);
  }

  /** Handles a fence agent's result. Returns false if the run does not belong to a fence device resource. */
  deviceResult(result: FenceResult, nowMs: number, wallMs: number): boolean {
    const slot = this.#runs.get(result.runId);
    if (!slot) return false;
    this.result(agentResultOf(slot, result), nowMs, wallMs);
    return true;
  }

  #finish(
    slot: ResourceSlot,
    running: NonNullable<ResourceSlot['running']>,
    reported: AgentResult,
    nowMs: number,
    wallMs: number,
  ): void {
    const wallSeconds = Math.floor(wallMs / 1000);
    const { job } = running;
    if (job.operation === 'notify') {
      // The failure of a notification says nothing about the resource, as not every agent supports it.
      logNotification(this.#outbox, slot.id, reported);
      this.intake.reportJobResult(job, 'done', reported.rcCode, null);
      return;
    }
    if (job.onRestartStep) {
      job.onRestartStep(this.#finishRestartStep(slot, running, reported, nowMs, wallMs));
      return;
    }
    if (this.slots.isStopOfOtherName(slot, job, reported)) {
      if (job.token)
        this.intake.reportJobResult(job, 'failed', reported.rcCode, 'stopped under another name');
      this.slots.forgetAndNotify(slot.id);
      return;
    }
    if (isDeferredPromotion(slot, job, reported)) {
      // A failure would restart the replica that is being awaited. It is where a successful start leaves it.
      const started = { ...this.#executed(slot, running, reported.opStatus), operation: 'start' };
      slot.history.record(started, { ...reported, rcCode: OCF.ok }, wallSeconds);
      this.changes.changed(slot.id);
      this.intake.reportJobResult(job, 'failed', reported.rcCode, reported.exitReason ?? null);
      return;
    }
    const because =
      reported.opStatus === OP_STATUS.cancelled ? this.#cancelling.get(running.runId) : undefined;
    this.#cancelling.delete(running.runId);
    const lostAuthority = because === 'authority';
    const hasNone = this.#hasNoInstance(slot, job);
    const wasStopped = job.operation === 'start' ? running.before.stopped : hasNone;
    const own = withBrokenAgent(job, hasNone ? withoutInstance(job, reported) : reported, !wasStopped);
    const checked = because === 'target' ? withTargetGone(own) : failIfStartStuck(slot, job, own);
    const result =
      reportsStopped(job, checked) && this.#facts.restartsInPlace(slot.id)
        ? withoutRelease(job, checked)
        : checked;
    if (reported.unknown && STARTING.has(job.operation)) slot.hasStuckStart = true;
    // If the leader has sent this monitor again meanwhile, the lookup fails, so this job does not delay the new one.
    const recurring = slot.recurringOf(job);
    if (job.intervalMs > 0 && recurring) scheduleNextRun(recurring, nowMs);
    const isCrash =
      examinesCrashedPrimary(running) && hasFailed(result.opStatus, result.rcCode, job.targetRc);
    // A recurring operation that was cancelled or superseded says nothing about the state of the resource.
    if (job.intervalMs > 0 && ((!recurring && !isCrash) || result.opStatus === OP_STATUS.cancelled)) {
      if (!running.isRepeat) this.intake.reportJobResult(job, 'failed', result.rcCode, 'cancelled');
      return;
    }
    if (recurring && job.intervalMs > 0 && this.#recurring.shouldRetry(slot, recurring, result)) {
      recurring.nextAtMs = nowMs;
      return;
    }
    slot.explainExit(running, result);
    this.#failures.observe(slot, job, result, nowMs);
    if (this.#stopsRemains(slot, job, result, wallMs)) return;
    if (this.#isGone(slot, job, result) && !slot.isNamedBy(job.action)) {
      // The instance started here is gone, but one with the current configuration may exist, so probe again.
      this.slots.reset(slot, job.action.resource!);
      this.#start(slot, job, wallMs);
      return;
    }
    const ended = slot.instance;
    slot.updateInstance(running, result);
    if (job.token && job.intervalMs === 0) slot.confirmParameters(startedInstanceOf(job.action).parameters);
    if (job.operation === 'stop' && ended && slot.instance === undefined)
      this.slots.forgetAliases(slot, ended, !this.#facts.isConfigured(slot.id));
    this.#noteActivity(slot, job, result);
    if (lostAuthority) {
      // This node cancelled the operation, so it has not failed. The following stop settles whether it took effect.
      slot.history.record(this.#executed(slot, running, result.opStatus), result, wallSeconds);
      this.changes.changed(slot.id);
      this.intake.reportJobResult(job, 'failed', result.rcCode, 'cancelled because the lease was lost');
      // A cancelled probe must leave no history, so that the resource is probed again.
      if (job.operation === 'monitor') this.slots.forgetAndNotify(slot.id);
      return;
    }
    if (
      recurring &&
      job.intervalMs > 0 &&
      !hasResultChanged(recurring, result) &&
      !awaitsFirstResult(job, recurring)
    )
      return;
    const failed = hasFailed(result.opStatus, result.rcCode, job.targetRc);
    // The end of a failure may permit what the present transition has left out.
    if ((failed || slot.provesRecovery(job)) && slot.endClearance(failed)) this.changes.unsolicited = true;
    // A failure has a record of its own, and would leave that of the replaced monitor, with its outdated definition.
    if (recurring && failed && awaitsFirstResult(job, recurring))
      slot.history.forgetRecurring(job.operation, job.intervalMs);
    slot.history.record(this.#executed(slot, running, result.opStatus), result, wallSeconds);
    this.changes.changed(slot.id);
    logOperation(this.#outbox, { resource: slot.id, node: this.#facts.name, job, result });
    this.#broken.recorded(slot, result, nowMs);
    slot.hasNewFailure ||= failed && job.intervalMs > 0;
    const isHarmless = hasReportedFailure(recurring) || (job.operation === 'stop' && this.#neverRan(slot));
    if (failed && !isHarmless) this.#failures.count(slot, job, result, { nowMs, wallMs });
    // The transition that has brought an instance with outdated parameters contains no reload.
    if (job.action.attributes.CRM_meta_applied_digest !== undefined) this.changes.unsolicited = true;
    if (job.token && !recurring?.reported && !running.isRepeat) {
      this.intake.reportJobResult(job, failed ? 'failed' : 'done', result.rcCode, result.exitReason ?? null);
    } else {
      this.changes.unsolicited = true;
    }
    if (recurring && job.intervalMs > 0)
      recurring.reported = {
        rcCode: result.rcCode,
        opStatus: result.opStatus,
        exitReason: result.exitReason,
      };
  }

  /** Records a failed stop, and the start that ends a failure, so that a leader does not recover the instance again. */
  #finishRestartStep(
    slot: ResourceSlot,
    running: NonNullable<ResourceSlot['running']>,
    result: AgentResult,
    nowMs: number,
    wallMs: number,
  ): boolean {
    const { job, runId } = running;
    this.#cancelling.delete(runId);
    logOperation(this.#outbox, { resource: slot.id, node: this.#facts.name, job, result });
    const isStart = job.operation === 'start';
    if (result.unknown && isStart) slot.hasStuckStart = true;
    const isDone = !hasFailed(result.opStatus, result.rcCode, OCF.ok) && result.opStatus === OP_STATUS.done;
    const isRecorded = isStart ? isDone && slot.needsRestart : !isDone;
    if (isStart && isDone) slot.interruption = undefined;
    if (!isRecorded) return isDone;
    slot.history.record(this.#executed(slot, running, result.opStatus), result, Math.floor(wallMs / 1000));
    if (isStart) {
      this.#failures.observe(slot, job, result, nowMs);
      slot.rerunFailedMonitors();
    } else {
      // The state of the instance is unknown, so only a leader may act on it.
      slot.isGivenUp = true;
      this.#failures.count(slot, job, result, { nowMs, wallMs });
    }
    this.changes.changed(slot.id);
    this.changes.unsolicited = true;
    return isDone;
  }

  /**
   * Follows the first probe of an inherited instance that this node still owns with a stop and another probe, if it
   * finds nothing. The earlier daemon may have died during a start or stop, and a probe can miss such a service.
   */
  #stopsRemains(slot: ResourceSlot, job: Job, result: AgentResult, wallMs: number): boolean {
    const isMissing = slot.isInherited && isProbe(job) && reportsStopped(job, result) && this.#mayHold(slot);
    if (result.opStatus === OP_STATUS.done) slot.isInherited = false;
    const timeout = isMissing ? this.#facts.ownStopTimeout(slot.id) : undefined;
    if (timeout === undefined) return false;
    slot.queue.unshift(job);
    this.runLocally(slot.id, 'stop', timeout, wallMs);
    return true;
  }

  /** Returns true for a probe that found no instance, or found no agent on a node that has no grant. */
  #isGone(slot: ResourceSlot, job: Job, result: AgentResult): boolean {
    if (!isProbe(job)) return false;
    return reportsStopped(job, result) || (result.rcCode === OCF.notInstalled && !this.#mayHold(slot));
  }

  /** Returns true if a resource was neither granted to this node nor found here, so it cannot be running. */
  #neverRan(slot: ResourceSlot): boolean {
    return slot.instance === undefined && !this.#mayHold(slot);
  }

  /** Like `#neverRan`, but ignores a grant from an earlier boot that the leader has renewed after a failed probe. */
  #hasNoInstance(slot: ResourceSlot, { operation }: Job): boolean {
    const isProbed = operation === 'stop' && slot.monitorTimeoutMs > 0;
    return this.#neverRan(slot) || (isProbed && slot.activeSince === 0 && !this.slots.expected.has(slot.id));
  }

  #mayHold(slot: ResourceSlot): boolean {
    return this.#facts.mayHold(ownershipSubject(slot.id).resource);
  }

  #noteActivity(slot: ResourceSlot, job: Job, result: AgentResult): void {
    if (
      reportsStopped(job, result) ||
      slot.untouched ||
      this.#isGone(slot, job, result) ||
      this.#neverRan(slot)
    )
      slot.activeSince = 0;
    else slot.activeSince = slot.activeSince || ++this.#activations;
    slot.isGivenUp ||= slot.activeSince === 0;
    slot.isStoppedByHand &&= slot.activeSince === 0;
  }

  #executed(slot: ResourceSlot, running: NonNullable<ResourceSlot['running']>, status: number) {
    const { job, callId, beganAt, attributes } = running;
    return {
      // A recurring operation is recorded with the requested attributes, any other with those that it ran with.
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
