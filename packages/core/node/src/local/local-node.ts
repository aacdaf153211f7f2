import { isBelowFloor, type NodeRecord, type QuorumLossAction } from '@holdfast/cluster-state';
import { type EndingTimeout, type GraphAction, hasDisabledMonitor, ownershipSubject } from '@holdfast/model';
import {
  currentMeta,
  type MemberFacts,
  OperationExecutor,
  type PersistedNodeState,
  type Runner,
  withAgentMeta,
} from '@holdfast/operations';
import { type AgentResult, type FenceResult, NEVER } from '@holdfast/ports';
import type { Barrier, Command, LeaseGrant, RecordsOrder } from '@holdfast/protocol';
import { AuthorityLease } from '../authority/authority-lease.ts';
import { leaseBaseMs } from '../authority/lease-granter.ts';
import { TakeoverConditions } from '../authority/takeover-conditions.ts';
import type { NodeContext } from '../node-context.ts';
import {
  isAdmitted,
  requiredOwnership,
  rivalsOf,
  whyNoAuthority,
  whyNoRestart,
  whyNotGranted,
} from '../permissions/may-start.ts';
import { OutageTracker } from '../tickets/outage-tracker.ts';
import { FenceExecutor } from './fence-executor.ts';
import { InPlaceRestart } from './in-place-restart.ts';
import { QuorumLoss } from './quorum-loss.ts';
import { Reporter } from './reporter.ts';
import { stopOrDemoteTimeout } from './stop-timeout.ts';
import { WatchdogController } from './watchdog-controller.ts';

/** The dependencies of `LocalNode` beyond the node context. */
export interface LocalNodeParts {
  readonly runner: Runner;
  readonly memory: PersistedNodeState;
  /** The first incarnation on this boot of the host; 0 if unknown. */
  readonly bootSince: number;
}

/** The member role of a node: executes the leader's commands, reports to it, and handles loss of quorum. */
export class LocalNode implements MemberFacts {
  readonly operations: OperationExecutor;
  readonly lease: AuthorityLease;
  readonly fences: FenceExecutor;
  readonly #context: NodeContext;
  readonly #reporter: Reporter;
  readonly #quorumLoss: QuorumLoss;
  readonly #restarts: InPlaceRestart;
  readonly #memory: PersistedNodeState;
  readonly #watchdog: WatchdogController;
  readonly #bootSince: number;
  readonly #outages = new OutageTracker();
  /** Instances that may arrive here by live migration, with the log index of their grant. */
  #expected: ReadonlyMap<string, number> = new Map();
  /** Log index of the newest `unsafe-recovery` change for which this node has triggered a report. */
  #unsafeSince = 0;
  /** Log index of the newest claim that this node has seen. */
  #claimIndex = 0;
  /** The configuration index and probe state at the last scan for orphaned instances. */
  #orphanScanKey = '';
  /** The configuration index with which the parameters of the instances were last compared. */
  #confirmedIndex = -1;
  #helloAtMs = 0;
  #firstReportAtMs: number | undefined;
  /** Time at which the request to leave is sent again. */
  #leaveAtMs = 0;
  /** Received commands to be acknowledged in this step, by leader, term and transition. */
  #received: { to: string; term: number; transition: number; actions: number[] }[] = [];

  constructor(context: NodeContext, parts: LocalNodeParts) {
    const { runner, memory, bootSince } = parts;
    this.#context = context;
    this.#memory = memory;
    this.#bootSince = bootSince;
    this.lease = new AuthorityLease(context.timing.leaseMs);
    this.operations = new OperationExecutor(this, { outbox: context.outbox, runner, memory });
    this.#reporter = new Reporter(this.operations, context.timing.repeatMs);
    const takeover = new TakeoverConditions(context);
    this.#quorumLoss = new QuorumLoss(context, this.operations, this.lease, {
      withoutConfirmation: () => takeover.withoutConfirmation,
      byWatchdog: () => this.#watchdog.mayBeReliedOn && takeover.watchdogCounts,
      needsStop: () => takeover.needsStop,
    });
    this.#restarts = new InPlaceRestart(context, this.operations, this);
    const leaseHolds = () => this.lease.holds(context.nowMs);
    this.fences = new FenceExecutor(context, runner, this.operations, leaseHolds);
    this.#watchdog = new WatchdogController(context, memory.watchdog, {
      record: () => this.record,
      admitted: () => this.admitted,
      leaseHolds,
      mayRunUntilMs: () => (takeover.watchdogCounts ? this.lease.untilMs : NEVER),
      hostsInstances: () => this.#hostsInstances(),
      selfFence: () => this.#quorumLoss.selfFence,
    });
  }

  get name(): string {
    return this.#context.options.name;
  }

  get incarnation(): number {
    return this.#context.incarnation;
  }

  get appliedIndex(): number {
    return this.#context.replica.appliedIndex;
  }

  expectsMonitor(instance: string): boolean {
    const { autonomy, replica } = this.#context;
    return (
      autonomy.mayRetryStart(instance, this.name) &&
      !hasDisabledMonitor(replica.state.configuration.configuration, ownershipSubject(instance).resource)
    );
  }

  monitorRetries(resource: string): number {
    const meta = this.#context.replica.facts.resolved.meta(ownershipSubject(resource).resource);
    const value = Number(meta.get('monitor-retries') ?? 0);
    return Number.isInteger(value) ? value : 0;
  }

  ownStopTimeout(instance: string): EndingTimeout | undefined {
    const context = this.#context;
    return context.autonomy.mayStop(instance) ? stopOrDemoteTimeout(context, instance, 'stop') : undefined;
  }

  currentMeta(resource: NonNullable<GraphAction['resource']>): Record<string, string> | undefined {
    return currentMeta(resource, this.#context.replica.state);
  }

  mayRestore(instance: string, nowMs: number): boolean {
    const { autonomy, replica } = this.#context;
    if (autonomy.mustStopAll || !autonomy.mayRetryStart(instance, this.name)) return false;
    // An address that prefers availability needs no authority (rule 30).
    if (replica.facts.prefersAvailability(instance)) return true;
    return this.startsRefused(nowMs) === null || this.restartsInPlace(instance);
  }

  get keepsInstances(): boolean {
    return this.#quorumLoss.keepsInstances;
  }

  restartsInPlace(instance: string): boolean {
    return this.keepsInstances && this.restartRefused(instance) === null;
  }

  restartRefused(instance: string): string | null {
    const { autonomy, replica, lifecycle, nowMs } = this.#context;
    const slot = this.operations.slots.get(instance);
    if (!slot) return 'it has not been probed';
    if (lifecycle.isShuttingDown) return 'this node is shutting down';
    if (!autonomy.mayRetryStart(instance, this.name)) return 'it is unmanaged or in maintenance';
    const lacksAuthority = this.keepsInstances ? null : this.startsRefused(nowMs);
    return lacksAuthority ?? whyNoRestart(replica.state, replica.facts, this, slot);
  }

  prefersAvailability(instance: string): boolean {
    return this.#context.replica.facts.prefersAvailability(instance);
  }

  revisionsOf(instance: string): string {
    const { state, facts } = this.#context.replica;
    const { resource } = ownershipSubject(instance);
    const ids = [
      facts.definitionOf(resource)?.id ?? resource,
      ...(facts.primitives.get(resource)?.parents ?? []),
    ];
    return ids.map((id) => state.configuration.revisions.get(`resource/${id}`)).join();
  }

  isOwnedElsewhere(instance: string): boolean {
    const { state, facts } = this.#context.replica;
    return (
      facts.isExclusive(instance) && (state.owners.get(instance) ?? []).some(({ node }) => node !== this.name)
    );
  }

  isConfigured(instance: string): boolean {
    return this.#context.replica.facts.definitionOf(ownershipSubject(instance).resource) !== undefined;
  }

  checksMigration(instance: string): boolean {
    return this.#context.replica.facts.primitives.get(instance)?.exclusive === true;
  }

  get startFailureIsFatal(): boolean {
    return this.#context.replica.facts.value('start-failure-is-fatal');
  }

  notGranted(action: GraphAction): string | null {
    return whyNotGranted(this.#context.replica.state, this, action);
  }

  hasRivals(action: GraphAction): boolean {
    const { facts, state } = this.#context.replica;
    const instance = requiredOwnership(action);
    if (instance === undefined) return false;
    return rivalsOf(state, facts, { instance, node: this.name, incarnation: this.incarnation }).length > 0;
  }

  mayHold(resource: string): boolean {
    return this.#context.replica.state.ownershipRecords.wasGranted(resource, this.name, this.#bootSince);
  }

  /** This node's record in the replicated state, once it exists. */
  get record(): NodeRecord | undefined {
    return this.#context.replica.state.members.get(this.#context.options.name);
  }

  get quorumLossAction(): QuorumLossAction {
    return this.#quorumLoss.action;
  }

  /** Whether a leader has admitted the current incarnation (rule 6). An admission below the floor permits nothing. */
  get admitted(): boolean {
    return isAdmitted(this.record, this.incarnation) && !isBelowFloor(this.#context.replica.state);
  }

  /** Returns why this node may not start resources now, or null (rules 5 and 6). */
  startsRefused(nowMs: number): string | null {
    return whyNoAuthority(this.admitted ? this.record : undefined, this.incarnation, this.lease.holds(nowMs));
  }

  /** Applies a lease grant and returns whether it extended the lease. */
  grant(grant: LeaseGrant): boolean {
    // Ignore a grant for another incarnation (late, or from an uninformed leader): its times refer to another clock.
    // A node that this one has replaced may have had the same number, so a time that has not come is ignored too.
    const { incarnation, nowMs } = this.#context;
    return (
      grant.incarnation === incarnation && grant.sentAtMs <= nowMs && this.lease.extend(leaseBaseMs(grant))
    );
  }

  command(from: string, command: Command): void {
    const { replica, nowMs } = this.#context;
    this.operations.intake.accept(
      { ...command, action: withAgentMeta(command.action, replica.facts) },
      nowMs,
    );
    const { term, transition } = command.token;
    const known = this.#received.find((each) => each.to === from && each.transition === transition);
    if (known) known.actions.push(command.action.id);
    else this.#received.push({ to: from, term, transition, actions: [command.action.id] });
  }

  barrier({ term, transition, receipt }: Barrier): void {
    if (receipt !== undefined) this.#reporter.confirm(term, receipt);
    this.operations.intake.guard.raise(term, transition);
    this.operations.changes.forced = true;
  }

  records(order: RecordsOrder): void {
    if (order.term < this.#context.replica.consensus.term) return;
    const resource = order.resource ?? undefined;
    if (order.order === 'cleanup' && order.name === 'retry' && resource !== undefined)
      this.operations.retry(resource, this.#context.wallMs);
    else if (order.order === 'cleanup')
      this.operations.slots.cleanupByOperator(resource, order.operation ?? undefined);
    else if (order.order === 'reprobe') this.operations.slots.forget(resource);
    else if (order.order === 'fail')
      this.operations.declareFailed(
        resource ?? '',
        order.name ?? '',
        this.#context.nowMs,
        this.#context.wallMs,
      );
    else if (order.name !== null) this.setTransientAttribute(order.name, order.value, order.dampenMs);
    if (order.order !== 'attribute') this.operations.changes.unsolicited = true;
  }

  /** Sets a transient attribute of this node for an agent or operator. Null removes it. */
  setTransientAttribute(name: string, value: string | null, dampenMs?: number): void {
    const { attributes } = this.operations;
    if (dampenMs !== undefined) attributes.dampen(name, dampenMs);
    attributes.update(name, value);
  }

  acknowledged(term: number, sequence: number): void {
    this.#reporter.acknowledged(term, sequence);
  }

  /** Whether a leader has acknowledged the present state of this node. */
  get isReported(): boolean {
    return this.#reporter.isUpToDate;
  }

  agentResult(result: AgentResult): void {
    this.operations.result(result, this.#context.nowMs, this.#context.wallMs);
  }

  fenceResult(result: FenceResult): void {
    if (this.fences.result(result)) {
      // The leader that ordered the run may be gone, so send the result to the current one in a report.
      this.operations.changes.forced = true;
      return;
    }
    this.operations.deviceResult(result, this.#context.nowMs, this.#context.wallMs);
  }

  watchdog(armedTimeoutMs: number | null): void {
    this.#watchdog.deviceResponded(armedTimeoutMs);
  }

  /**
   * Handles a log entry that records this incarnation as fenced while it still runs, as after fabric fencing. Returns
   * true once the exclusive instances have stopped. With `reset` and an armed watchdog it returns true at once, because
   * the watchdog will stop them.
   */
  mayExitAfterFencing(reset: boolean): boolean {
    if (reset && this.#watchdog.isArmed) return true;
    return this.#quorumLoss.hasFinished;
  }

  advance(): void {
    const { nowMs, wallMs, replica, outbox, incarnation, lifecycle, timers } = this.#context;
    const { leader, term } = replica.consensus;
    timers.follow('operations', this.operations);
    timers.follow('write of the node state', this.#memory);
    this.#outages.observe(nowMs, this.lease.untilMs);
    this.#expectArrivals();
    this.#acknowledgeUnsafeRecovery();
    this.fences.advance();
    this.#followClaims();
    this.#quorumLoss.advance();
    this.#restarts.advance();
    this.#probeOrphans();
    this.#confirmParameters();
    this.operations.advance(nowMs, wallMs);
    // Run this again, because an operation that has just finished may have unblocked a stop for quorum loss.
    this.#quorumLoss.advance();
    this.operations.cancelMigrations((resource, target) => this.#mayReceive(resource, target));
    for (const { to, ...each } of this.#received) outbox.send(to, { kind: 'received', ...each });
    if (this.#received.length > 0) this.#received = [];
    this.#watchdog.advance();
    this.#context.fenceAgents.loadFor(replica.state.configuration.configuration);
    this.#context.fenceRuns.prune(replica.state);
    this.#persistState();
    this.#context.stalledReports.ownSinceMs = undefined;
    if (leader === undefined) return;
    if (!this.admitted) {
      if (!this.#mayBeOlder(leader)) this.#sendHello(leader);
      return;
    }
    if (this.#firstReportAtMs === undefined) this.#helloAtMs = 0;
    if (this.#mustAnnounce) this.#sendHello(leader);
    this.#reporter.setLeader(leader, term);
    if (this.#awaitsWatchdog()) return;
    const bootSince = this.#bootSince;
    const basis = {
      incarnation,
      bootSince,
      cores: this.#context.options.cores,
      afterOutage: this.#outages.isRecent(nowMs),
      appliedIndex: replica.appliedIndex,
      stateHash: replica.state.hash,
      fencings: this.#context.fenceRuns.list(nowMs),
    };
    const report = this.#reporter.take(this.#context, basis);
    if (report) outbox.send(leader, report);
    this.#context.stalledReports.ownSinceMs = this.#reporter.outstandingSinceMs;
    if (lifecycle.isShuttingDown && timers.hasPassed('request to leave', this.#leaveAtMs)) {
      this.#leaveAtMs = timers.after('request to leave', this.#context.timing.repeatMs);
      outbox.send(leader, { kind: 'leave', incarnation, demote: lifecycle.state === 'leaving' });
    }
  }

  /**
   * Returns true while the first report waits for the watchdog to be recorded. The leader grants nothing before that
   * report, so the loss of this node leaves no instance that only the watchdog could release (rule 11). The wait is
   * bounded, because the leader's transitions need the report too.
   */
  #awaitsWatchdog(): boolean {
    const { timers, timing, nowMs } = this.#context;
    if (!this.#watchdog.isBeingRecorded) this.#firstReportAtMs = nowMs;
    this.#firstReportAtMs ??= nowMs + timing.reportWaitMs;
    return !timers.hasPassed('report', this.#firstReportAtMs);
  }

  /** Persists state for later incarnations on this boot, and discards the attributes that fencing has invalidated. */
  #persistState(): void {
    const { nowMs, replica, options } = this.#context;
    const confirmation = replica.state.confirmations.get(options.name);
    const { writtenBy } = this.#memory;
    const fenced = confirmation !== undefined && writtenBy > 0 && confirmation.targetIncarnation >= writtenBy;
    if (fenced && confirmation.targetIncarnation < this.#context.incarnation) {
      this.#memory.forgetAttributes();
      this.operations.attributes.clear();
    }
    this.#memory.advance(nowMs, this.operations);
  }

  /**
   * Whether services may be active here that were not deliberately left running. Before its probes, an incarnation
   * relies on what earlier incarnations on this boot of the host started or were granted.
   */
  get mayRunServices(): boolean {
    if (this.totalStopTimeoutMs > 0) return true;
    const status = this.record?.status;
    if (status === 'left' || status === 'fenced') return false;
    if (this.operations.slots.inherited().length > 0) return true;
    const { ownershipRecords } = this.#context.replica.state;
    return [...ownershipRecords.heldAt(this.name)].some((instance) =>
      this.mayHold(ownershipSubject(instance).resource),
    );
  }

  /** Disarms the watchdog. The caller must ensure that no other node still relies on it. */
  releaseWatchdog(): void {
    this.#watchdog.disarm();
  }

  /** Whether the log has ordered this host's reset by its watchdog. */
  get isResetting(): boolean {
    return this.#watchdog.isResetting;
  }

  /** Disarms the watchdog if nothing is active here that a reset would have to stop. */
  releaseIdleWatchdog(): void {
    if (!this.#watchdog.mayHost) this.#watchdog.disarm();
  }

  /** The sum of the stop timeouts of the active resources, in milliseconds; 0 if none is active. */
  get totalStopTimeoutMs(): number {
    return this.operations.slots
      .activeResources()
      .reduce((sumMs, id) => sumMs + Math.max(1, stopOrDemoteTimeout(this.#context, id, 'stop').ms), 0);
  }

  /** Discards the persisted history and attributes on a clean leave, as the next incarnation has no use for them. */
  left(): void {
    // Keep the state if services remain, as in maintenance: the next incarnation needs their start parameters. An
    // instance that this incarnation has not probed yet may be running too.
    if (this.totalStopTimeoutMs === 0 && !this.#memory.hasUnprobed) this.#clearPersistedState();
    this.#memory.write(this.operations);
  }

  #clearPersistedState(): void {
    this.#memory.forgetAll();
    this.operations.attributes.clear();
  }

  /**
   * Tracks the instances that may arrive by live migration (rule 15). Such an instance may appear before this node gets
   * any command, even if the migration targeted an earlier incarnation. The leader waits for this node's report before
   * it starts the migration.
   */
  #expectArrivals(): void {
    const { state } = this.#context.replica;
    if (state.ownershipRecords.arriving.size === 0 && this.#expected.size === 0) return;
    const expected = new Map<string, number>();
    for (const instance of state.ownershipRecords.arriving) {
      for (const { node, incarnation, arriving, since = 0 } of state.owners.get(instance) ?? []) {
        if (!arriving || node !== this.name || incarnation > this.incarnation) continue;
        expected.set(instance, Math.max(since, expected.get(instance) ?? 0));
      }
    }
    for (const [instance, since] of expected) {
      if (this.#expected.get(instance) !== since) this.operations.changes.forced = true;
    }
    this.#expected = expected;
    this.operations.slots.expected = expected;
  }

  /** Probes for instances whose resource was deleted while this node was down or its history was cleared. */
  #probeOrphans(): void {
    const { replica, wallMs } = this.#context;
    const { configIndex } = replica.state;
    const probed = this.record?.probed === true;
    const basis = `${configIndex} ${probed}`;
    if (!this.admitted || (this.#orphanScanKey === basis && !this.operations.slots.hasForgotten)) return;
    this.#orphanScanKey = basis;
    this.operations.slots.hasForgotten = false;
    const { primitives } = replica.facts;
    // The leader never probes an instance that is no longer configured, such as one above a lowered clone-max.
    const notProbed = new Set(probed ? [...this.#memory.untaken()].map(({ id }) => id) : []);
    const isProbedByLeader = (id: string) =>
      primitives.has(ownershipSubject(id).resource) && !notProbed.has(id);
    this.operations.probeOrphans(isProbedByLeader, wallMs);
  }

  /** Finds the instances from before an upgrade that have the configured parameters, so that later changes count. */
  #confirmParameters(): void {
    const { state, facts } = this.#context.replica;
    if (this.#confirmedIndex === state.configIndex || !this.admitted) return;
    this.#confirmedIndex = state.configIndex;
    for (const slot of this.operations.slots.all()) {
      if (slot.instance === undefined || slot.instance.privateCounts) continue;
      const configured = facts.resolved.params(ownershipSubject(slot.id).resource);
      if (slot.confirmParameters(Object.fromEntries(configured))) this.operations.changes.changed(slot.id);
    }
  }

  /** Forces a report after `unsafe-recovery` changes. The leader waits until every node reports having applied it. */
  #acknowledgeUnsafeRecovery(): void {
    const { unsafeSince, unsafeKnown } = this.#context.replica.state;
    if (unsafeKnown || this.#unsafeSince === unsafeSince) return;
    this.#unsafeSince = unsafeSince;
    this.operations.changes.forced = true;
  }

  /**
   * Forces a report after a local instance makes a claim, because the leader ignores earlier reports when it expires
   * claims. An instance that has stopped meanwhile would otherwise keep its claim.
   */
  #followClaims(): void {
    const { claims } = this.#context.replica.state;
    if (this.#claimIndex === claims.newest) return;
    this.#claimIndex = claims.newest;
    for (const { node, index } of claims.all())
      if (node === this.name && index === claims.newest) this.operations.changes.forced = true;
  }

  /**
   * The source's check of S2 in a live migration: returns true if the log lets the target own the instance. A lost
   * target does not qualify. Its ownership record stays until fencing is confirmed, which may be long after a reset,
   * and an instance sent meanwhile would arrive on the target's next boot.
   */
  #mayReceive(instance: string, target: string): boolean {
    const { state, facts } = this.#context.replica;
    if (!facts.isExclusive(instance)) return true;
    if (state.members.get(target)?.status === 'lost') return false;
    return (state.owners.get(instance) ?? []).some(({ node }) => node === target);
  }

  #hostsInstances(): boolean {
    const { state, facts } = this.#context.replica;
    // An instance that may still arrive by migration counts as hosted, because no stop here would be final.
    if (this.#expected.size > 0) return true;
    // Rule 26: other nodes take over the DLM locks of a fenced node, so they count as an instance.
    if (state.dlm.lockspacesOf(this.name).length > 0) return true;
    return this.operations.slots.possiblyActive().some((id) => !facts.prefersAvailability(id));
  }

  /** Whether the log lacks this incarnation's watchdog timeout or detection timeout. */
  get #mustAnnounce(): boolean {
    return this.#watchdog.mustAnnounce || this.record?.detectionMs !== this.#context.timing.detectionMs;
  }

  /** An older leader below the floor would give this node work. A leader admits itself first, which shows its level. */
  #mayBeOlder(leader: string): boolean {
    const { state, featureLevel } = this.#context.replica;
    return (
      isBelowFloor(state) &&
      leader !== this.name &&
      (state.members.get(leader)?.featureLevel ?? 0) < featureLevel
    );
  }

  #sendHello(leader: string): void {
    const { timers, timing, outbox, incarnation } = this.#context;
    if (!timers.hasPassed('hello', this.#helloAtMs)) return;
    this.#helloAtMs = timers.after('hello', timing.repeatMs);
    const { detection } = this.#context.replica.state.timing;
    outbox.send(leader, {
      kind: 'hello',
      incarnation,
      life: this.#context.options.incarnationId,
      featureLevel: this.#context.replica.featureLevel,
      detectionMs: timing.detectionMs,
      ...(detection && { timingIndex: detection.index }),
      ...this.#watchdog.announcement,
      ...(this.#watchdog.isResetting ? { isResetting: true } : {}),
    });
  }
}
