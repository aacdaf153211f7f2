import {
  type GraphAction,
  hasFailed,
  OCF,
  OP_STATUS,
  type ResourceHistory,
  STARTING,
  stateOfExitCode,
} from '@holdfast/model';
import { parameterDigest } from '@holdfast/policy-engine';
import type { ActionOutcome, AgentResult } from '@holdfast/ports';
import type { ApiRequest, FencingToken } from '@holdfast/protocol';
import { isSameAgent } from './agent-metadata-cache.ts';
import { OperationHistory } from './operation-history.ts';
import type { PersistedResource } from './persisted-resource.ts';
import {
  attributesFor,
  CONFIGURING,
  hasSameParameters,
  isNamedBy,
  type StartedInstance,
  startedInstanceOf,
  withStartedParameters,
} from './started-instance.ts';

/** Operations that create an instance here. It may be running with their parameters from the moment they start. */
const CREATES_INSTANCE: ReadonlySet<string> = new Set(['start', 'migrate_from']);

/** Operations that change a resource's state and therefore cancel its recurring operations. */
export const CHANGING: ReadonlySet<string> = new Set([...STARTING, 'stop', 'demote']);

export type ActionRequest = Extract<ApiRequest, { kind: 'resourceAction' }>;

/** A queued or running execution of an operation. */
export interface Job {
  readonly action: GraphAction;
  /** The operation that the agent is called with. */
  readonly operation: string;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly targetRc: number;
  /** Token of the command that the job belongs to; null for repeats of a recurring operation and for local stops. */
  readonly token: FencingToken | null;
  readonly transitionKey: string;
  /** Set for a step of a restart in place (rule 15). It is called with whether the step has succeeded. */
  readonly onRestartStep?: (isDone: boolean) => void;
  /** Set for an action that an operator has requested. `respond` is called exactly once. */
  readonly request?: Pick<ActionRequest, 'action' | 'isForced'> & {
    readonly respond: (outcome: ActionOutcome) => void;
  };
}

export interface Recurring {
  readonly job: Job;
  nextAtMs: number;
  /** When its `start-delay` ends. Undefined until the command has its result. */
  firstAtMs?: number;
  /** Last reported result; undefined before the first. */
  reported:
    | { readonly rcCode: number; readonly opStatus: number; readonly exitReason?: string | undefined }
    | undefined;
  timeouts: number;
}

/** A placeholder that matches no real result, so that the next result is always reported. */
const NO_RESULT = { rcCode: OCF.unknown, opStatus: OP_STATUS.pending } as const;

/** Maximum number of early monitors that process exits may trigger per interval, or per minute if that is shorter. */
const EARLY_MONITORS = 3;
const MINUTE_MS = 60_000;

/** This node's state and job queue for one resource. Jobs run one at a time. */
export class ResourceSlot {
  readonly id: string;
  history: OperationHistory;
  readonly queue: Job[] = [];
  readonly recurring = new Map<string, Recurring>();
  running: {
    readonly runId: number;
    readonly job: Job;
    readonly callId: number;
    readonly beganAt: number;
    /** Attributes that the agent was given. */
    readonly attributes: GraphAction['attributes'];
    /** The instance before this job started, and whether the resource was known to be stopped. */
    readonly before: { readonly instance: StartedInstance | undefined; readonly stopped: boolean };
    /** Whether an earlier run has already reported the command's result. */
    readonly isRepeat: boolean;
    /** Whether the job started after a process exit that is still unexplained. */
    readonly startedAfterExit: boolean;
    /** The result of a failed migration step, which is held back while the run continues with a probe. */
    readonly failure?: AgentResult;
    /** Whether a monitor has missed a virtual IP, and the run continues with the start that restores it. */
    readonly restores?: true;
    /** Whether the run is the probe that precedes a reload. */
    readonly precedesReload?: true;
  } | null = null;
  /** The most recent action, whose parameters a local stop needs. */
  lastAction: GraphAction;
  /** Sequence number of the resource's activation on this node; 0 while it is confirmed stopped. */
  activeSince = 0;
  /**
   * Whether a start survived even SIGKILL, so that it may still take effect whatever the agent reports. Lasts until an
   * operator's cleanup or a restart of the daemon.
   */
  hasStuckStart = false;
  /** The instance started or found here, until confirmed stopped. Later operations use its parameters (rule 20). */
  instance: StartedInstance | undefined;
  /** Whether a leader may have learned that the instance is stopped or stopping. Only a leader's start ends that. */
  isGivenUp = false;
  /**
   * Set from the order of a live migration until a leader's start. `failed` once a probe has found the instance here.
   */
  migration: 'ordered' | 'failed' | undefined;
  /** What a node without quorum does about the failure of the instance, for the status. */
  outage: string | undefined;
  /** Whether the instance is part of a restart in place. Its monitors wait, and any other operation ends that. */
  isRestarting = false;
  /** Set from the stop of a restart in place until a start succeeds. `recorded` once the history shows a failure. */
  interruption: 'unrecorded' | 'recorded' | undefined;
  /** Whether an operator has stopped the instance, and no operation has found it active since. */
  isStoppedByHand = false;
  /** Whether a monitor has failed, and the leader may not have known that when it planned its next command. */
  hasNewFailure = false;
  /**
   * Set from when a transition clears the failure of a monitor until an operation succeeds. While it is `pending`, the
   * failure stays in the history, because the instance would otherwise count as healthy without any evidence.
   */
  clearance: 'pending' | 'done' | undefined;
  /** Whether an earlier incarnation left the instance, and this one has no result for it yet. */
  isInherited = false;
  /** Whether the instance found here had another resource name and has stopped. A running monitor is then void. */
  belongedToOtherName = false;
  /** Whether the resource was stopped and the following start could not be executed, so there is nothing to stop. */
  untouched = false;
  /** For fence devices only: whether the device is in use on this node. */
  deviceRegistered = false;
  /** Whether a process of the resource has exited and no operation has shown the effect yet. */
  hasUnexplainedExit = false;
  /** Whether a process has exited while no monitor was scheduled, and no operation has examined the resource since. */
  hasUnmonitoredExit = false;
  /** From when the latest start counts as stable. Undefined once the instance was seen to work after that time. */
  stableAtMs: number | undefined;
  /** From when a failure begins a new streak. Undefined until this incarnation has run it or seen it fail. */
  settledAtMs: number | undefined;
  /** Timeout of the most recent monitor or probe, in milliseconds. */
  monitorTimeoutMs = 0;
  /** When a deleted virtual IP was last restored. */
  restoredAtMs: number[] = [];
  /** Due times of the most recent early monitors. */
  #broughtForward: readonly number[] = [];

  constructor(
    action: GraphAction & { readonly resource: NonNullable<GraphAction['resource']> },
    remembered?: PersistedResource,
  ) {
    this.id = action.resource.id;
    this.history = new OperationHistory(remembered ? agentAndId(remembered) : action.resource, remembered);
    this.instance = remembered?.copy;
    if (remembered?.copy) this.activeSince = remembered.activeSince || 1;
    this.lastAction = action;
  }

  /** Returns the agent's attributes for a starting job. For a start, also records the instance that it may create. */
  attributesFor({ action, request }: Job): GraphAction['attributes'] {
    // A fence device has no process, so it always uses the configured parameters.
    if (this.history.resource.class === 'stonith') return action.attributes;
    // A start by hand does not give new parameters to an instance that exists.
    if (request && this.instance) return withStartedParameters(action, this.instance);
    if (CREATES_INSTANCE.has(action.operation)) {
      this.instance = startedInstanceOf(action);
      this.untouched = false;
    }
    return attributesFor(action, this.instance);
  }

  /** Returns true if the action's agent and parameters match the instance started here, or if there is none. */
  isNamedBy(action: GraphAction): boolean {
    const { instance, history } = this;
    if (instance === undefined || action.resource === undefined) return true;
    return isSameAgent(history.resource, action.resource) && isNamedBy(instance, action);
  }

  /** Updates the tracked instance from the result of an operation. */
  updateInstance({ job, before }: NonNullable<ResourceSlot['running']>, result: AgentResult): void {
    const { operation, intervalMs, action } = job;
    const { opStatus, rcCode } = result;
    if (this.history.resource.class === 'stonith') return;
    if (operation === 'start' && result.notExecuted) {
      this.instance = before.instance;
      this.untouched = before.stopped;
    } else if (opStatus !== OP_STATUS.done) return;
    else if (operation === 'stop') {
      if (rcCode === OCF.ok) this.instance = undefined;
    } else if (operation === 'monitor' && intervalMs === 0) {
      if (rcCode === OCF.notRunning) this.instance = undefined;
      else if (stateOfExitCode(rcCode)?.active)
        this.instance ??= { ...startedInstanceOf(action), found: true };
    } else if (CONFIGURING.has(operation) && !hasFailed(opStatus, rcCode, OCF.ok))
      this.instance = startedInstanceOf(action);
  }

  /** Records that the instance has these current parameters, if so. Returns true if that is news. */
  confirmParameters(parameters: StartedInstance['parameters']): boolean {
    const { instance } = this;
    if (!instance || instance.privateCounts || !hasSameParameters(instance, { parameters })) return false;
    this.instance = { ...instance, privateCounts: true };
    return true;
  }

  /** Returns the state to persist for a later incarnation, or undefined if there is none. */
  toPersisted(): PersistedResource | undefined {
    const remembered = this.history.toPersisted();
    const { instance, activeSince } = this;
    if (instance === undefined) return remembered;
    return {
      ...(remembered ?? { ...agentAndId(this.history.resource), started: {} }),
      copy: instance,
      activeSince,
    };
  }

  /** Returns the history to report. It omits the parameters, which may be secret and are needed only here. */
  toReport(): ResourceHistory {
    const history = this.history.toResourceHistory();
    if (this.instance === undefined) {
      if (!this.history.hasFailure) return history;
      const { parameters } = startedInstanceOf(this.lastAction);
      return { ...history, triedWith: parameterDigest(new Map(Object.entries(parameters))) };
    }
    const { options, privateCounts } = this.instance;
    const copy = { ...(options && { options }), ...(privateCounts && { privateCounts }) };
    const failsAgain = this.clearance === 'pending' || (this.clearance === 'done' && this.hasFailedMonitor);
    return {
      ...history,
      copy,
      ...(this.hasUnmonitoredExit && { exited: true }),
      ...(failsAgain && { failsAgain }),
    };
  }

  /** Lets a new result take the place of a failure that a transition has cleared. Returns true if there was one. */
  endClearance(isFailure: boolean): boolean {
    const isPending = this.clearance === 'pending';
    if (isPending) this.history.forgetFailures();
    this.clearance = isFailure && this.clearance ? 'done' : undefined;
    return isPending;
  }

  /** Returns true if a job's success shows that the instance works. One monitor may check less than another. */
  provesRecovery(job: Job): boolean {
    if (job.operation !== 'monitor') return job.operation !== 'demote';
    return [...this.recurring.values()].every(
      (each) =>
        each.job === job || (each.reported && each.reported !== NO_RESULT && !hasReportedFailure(each)),
    );
  }

  /**
   * After a cleanup, reruns failed monitors at once and makes them report their result. A monitor normally reports only
   * changes, so a resource that still fails would appear healthy.
   */
  rerunFailedMonitors(): void {
    for (const recurring of this.recurring.values()) {
      const { reported, job } = recurring;
      if (!reported || !hasFailed(reported.opStatus, reported.rcCode, job.targetRc)) continue;
      recurring.reported = NO_RESULT;
      recurring.nextAtMs = Math.min(recurring.nextAtMs, 0);
    }
  }

  /** Returns why a command may not begin because its plan is outdated, or null. */
  takeRefusal(job: Job): string | null {
    if (!this.isStoppedByHand || job.intervalMs === 0 || job.targetRc === OCF.notRunning)
      return this.#takeReloadRefusal(job);
    // The monitor would record the operator's stop as a failure, which may cost the node.
    if (this.recurringOf(job)) this.recurring.delete(`${job.operation}_${job.intervalMs}`);
    return 'an operator has stopped the resource meanwhile';
  }

  /**
   * A reload is recorded as a start, and so would hide a failure that its plan did not know of. Only one is refused,
   * because the next plan knows, and may ignore the failure.
   */
  #takeReloadRefusal({ operation }: Job): string | null {
    if (operation !== 'reload-agent' || !this.hasNewFailure) return null;
    this.hasNewFailure = false;
    return this.hasFailedMonitor ? 'a monitor has failed meanwhile' : null;
  }

  /** Returns a recurring operation that is due. */
  dueJob(nowMs: number): Job | undefined {
    if (this.isRestarting) return undefined;
    return [...this.recurring.values()].find(({ nextAtMs }) => nextAtMs <= nowMs)?.job;
  }

  /** Returns the recurring operation of a job, unless it has been replaced or cancelled since. */
  recurringOf(job: Job): Recurring | undefined {
    const known = this.recurring.get(`${job.operation}_${job.intervalMs}`);
    return known?.job === job ? known : undefined;
  }

  /** Keeps a monitor running although its command became void in the queue, because the resource is still active. */
  keepMonitoring(job: Job, nowMs: number): void {
    const recurring = this.recurringOf(job);
    if (recurring && !this.isStoppedByHand)
      Object.assign(recurring, { reported: NO_RESULT, nextAtMs: nowMs });
  }

  /**
   * Makes the most frequent recurring operation due now, after a process of the resource has exited. This is rate
   * limited, so that a service that exits right after its start is not restarted in a tight loop. An operation
   * is never run during its `start-delay`, because the service may replace its processes while it warms up.
   */
  bringForward(nowMs: number): void {
    const [first] = [...this.recurring.values()]
      .filter(({ firstAtMs = nowMs }) => firstAtMs <= nowMs)
      .sort((a, b) => a.job.intervalMs - b.job.intervalMs);
    if (first === undefined) return;
    const windowMs = Math.min(first.job.intervalMs, MINUTE_MS);
    const allowedMs = (this.#broughtForward.at(-EARLY_MONITORS) ?? Number.NEGATIVE_INFINITY) + windowMs;
    const dueMs = Math.max(nowMs, allowedMs);
    if (first.nextAtMs <= dueMs) return;
    first.nextAtMs = dueMs;
    this.#broughtForward = [...this.#broughtForward, dueMs].slice(-EARLY_MONITORS);
  }

  /** Marks a process exit as explained by a finished operation, unless the result may predate the exit. */
  explainExit({ job, startedAfterExit }: NonNullable<ResourceSlot['running']>, result: AgentResult): void {
    if (result.opStatus === OP_STATUS.cancelled) return;
    this.hasUnmonitoredExit = false;
    // The resource's process has exited, which normally calls for an extra monitor. None is needed after a failed
    // result, even an earlier one: it already triggers recovery, and another failure would be counted twice.
    const explains = startedAfterExit || job.operation !== 'monitor' || result.rcCode !== job.targetRc;
    if (explains) this.hasUnexplainedExit = false;
  }

  /** Whether no report of this node can have released the instance, and no start of it may still be in progress. */
  get isKept(): boolean {
    const mayHaveLeft = this.isGivenUp || this.migration === 'ordered';
    return this.instance !== undefined && this.activeSince > 0 && !mayHaveLeft && !this.hasStuckStart;
  }

  /** Whether the service is down, although the history must go on showing that this node has the instance (rule 15). */
  get isDown(): boolean {
    return this.interruption !== undefined || this.outage !== undefined;
  }

  /** The role of the instance, unless it is being changed or is unknown. */
  get steadyRole(): 'unpromoted' | 'promoted' | undefined {
    const { role } = this.history;
    const jobs = this.running ? [this.running.job, ...this.queue] : this.queue;
    const isChanging = jobs.some(({ operation }) => CHANGING.has(operation));
    if (isChanging || this.isRestarting || this.interruption) return undefined;
    return role === 'unpromoted' || role === 'promoted' ? role : undefined;
  }

  /** The result of a monitor that still fails, or whose agent cannot run. */
  get monitorFailure():
    | (Pick<Job, 'operation' | 'intervalMs'> & NonNullable<Recurring['reported']>)
    | undefined {
    for (const { job, reported } of this.recurring.values()) {
      if (reported === undefined || reported.opStatus === OP_STATUS.pending) continue;
      const { operation, intervalMs, targetRc } = job;
      if (hasFailed(reported.opStatus, reported.rcCode, targetRc))
        return { operation, intervalMs, ...reported };
    }
    return undefined;
  }

  /** Whether the history shows a failure that a restart in place would repair. */
  get needsRestart(): boolean {
    return this.interruption === 'recorded' || this.hasFailedMonitor;
  }

  get hasFailedMonitor(): boolean {
    return [...this.recurring.values()].some(hasReportedFailure);
  }

  get idle(): boolean {
    return this.running === null && this.queue.length === 0;
  }

  /** Returns when the next recurring operation is due; Infinity if the slot is busy or there is none. */
  nextDueMs(): number {
    if (!this.idle || this.isRestarting) return Number.POSITIVE_INFINITY;
    let dueMs = Number.POSITIVE_INFINITY;
    for (const { nextAtMs } of this.recurring.values()) dueMs = Math.min(dueMs, nextAtMs);
    return dueMs;
  }
}

function agentAndId({
  id,
  class: standard,
  provider,
  type,
}: Omit<PersistedResource, 'started'>): Omit<PersistedResource, 'started' | 'copy'> {
  return { id, class: standard, ...(provider === undefined ? {} : { provider }), type };
}

/**
 * Returns true if the last reported result of a recurring operation is a failure. One crash can fail successive
 * monitors in different ways before the recovery begins, and must count only once.
 */
export function hasReportedFailure(recurring: Recurring | undefined): boolean {
  if (recurring?.reported === undefined) return false;
  const { opStatus, rcCode } = recurring.reported;
  return (
    opStatus !== OP_STATUS.pending &&
    opStatus !== OP_STATUS.invalid &&
    hasFailed(opStatus, rcCode, recurring.job.targetRc)
  );
}

/**
 * Returns true for the monitor that follows the exit of a promoted instance's process. Its agent may withdraw the
 * promotion score before it reports the crash, so the resulting demotion lets it finish and its failure counts.
 */
export function examinesCrashedPrimary({
  job,
  isRepeat,
  startedAfterExit,
}: NonNullable<ResourceSlot['running']>): boolean {
  return isRepeat && startedAfterExit && job.targetRc === OCF.promoted;
}
