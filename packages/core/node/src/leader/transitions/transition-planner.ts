import { sentByLostNodes, type TimedPart } from '@holdfast/cluster-state';
import { type ActionGraph, type ClusterInformation, type GraphAction, resourceIdOf } from '@holdfast/model';
import {
  activeRetired,
  type DelayedRestarts,
  type KeptTransition,
  type MigrationHolds,
  type PlannerView,
  Planning,
  type PlanningSources,
  type PolicyAnswer,
  StartRetries,
} from '@holdfast/planning';
import { changedResources, plannedSteps } from '@holdfast/status';
import { guarded } from '../../error-boundaries.ts';
import { type NodeContext, readOnly } from '../../node-context.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';
import { AwaitedReports } from '../nodes/awaited-reports.ts';
import { ShutdownLocks } from '../nodes/shutdown-locks.ts';
import { OutdatedProbes } from '../ownership/outdated-probes.ts';
import { ProbeTracker } from '../ownership/probe-tracker.ts';
import { ResumedProbes } from '../ownership/resumed-probes.ts';
import { clearFailures, sendReprobe } from './resource-cleanup.ts';
import { TransitionWalk, type WalkParts } from './transition-walk.ts';

interface Computing {
  readonly token: number;
  readonly input: ClusterInformation;
  readonly reportsVersion: number;
  readonly configIndex: number;
  readonly appliedIndex: number;
  /** Whether this is a lookahead during running transitions, used only for fencing and independent actions. */
  readonly isLookahead: boolean;
}

/** The leader components that the planner uses. */
export interface PlannerParts extends Omit<WalkParts, 'survey'> {
  readonly fencing: FenceCoordinator;
}

const KEPT = 10;
const MAX_WALKS = 8;

/**
 * Computes transitions with the policy engine, one at a time, and executes them. A change aborts the transitions
 * that it can affect, by dropping their actions that have not started. The next transition waits for the actions in
 * flight, except for its part that is independent of them.
 */
export class TransitionPlanner implements PlannerView {
  readonly kept: KeptTransition[] = [];
  problem: string | undefined;
  readonly retries: StartRetries;
  readonly restarts: DelayedRestarts;
  readonly migrations: MigrationHolds;
  readonly unannounced: Planning['unannounced'];
  readonly stopFencings: Planning['stopFencings'];
  readonly outdatedProbes: OutdatedProbes;
  readonly view: PlannerView['view'];
  readonly viewWithout: PlannerView['viewWithout'];
  readonly #context: NodeContext;
  readonly #parts: PlannerParts;
  readonly #probes: ProbeTracker;
  readonly #resumed: ResumedProbes;
  readonly #awaited: AwaitedReports;
  readonly #locks: ShutdownLocks;
  readonly #planning: Planning;
  readonly #guardedRetries: TimedPart;
  #walks: readonly TransitionWalk[] = [];
  /** The transitions after whose success the policy engine must run again. */
  readonly #provisional = new WeakSet<TransitionWalk>();
  #computing: Computing | undefined;
  #nextToken = 1;
  /** Whether a deleted resource was still running when the last computation started. */
  #isRemoving = false;
  /** Number of live migrations that the last transition left unmanaged until their sources are fenced. */
  #heldMigrations = 0;
  /** Number of deleted resources that the last transition left running. */
  #keptRemoved = 0;
  #wasLocal = false;
  /** The newest result of the policy engine, and the log index up to which no change has outdated it. */
  #newest: { readonly graph?: ActionGraph; index: number } = { index: 0 };

  constructor(context: NodeContext, parts: PlannerParts) {
    this.#context = context;
    this.#parts = parts;
    const { reports, fencing, ownership } = parts;
    const sources: PlanningSources = { reports, fencing, arrivals: ownership.arrivals };
    const planning = new Planning(readOnly(context), sources);
    this.#planning = planning;
    this.restarts = planning.restarts;
    this.migrations = planning.migrations;
    this.unannounced = planning.unannounced;
    this.stopFencings = planning.stopFencings;
    this.view = planning.view.bind(planning);
    this.viewWithout = planning.viewWithout.bind(planning);
    this.retries = new StartRetries(readOnly(context), {
      view: () => planning.placementView(),
      compute: (input) => this.#emit(input),
      clearFailures: (resource, node) => clearFailures(context, { resource, node }, true),
      isBusyWith: (resource) =>
        parts.current
          .reserved()
          .some((action) => resourceIdOf(action.resource?.id ?? '') === resourceIdOf(resource)),
      reports,
      log: context.outbox.log,
    });
    this.#guardedRetries = guarded(context, 'the retry of failed starts', this.retries);
    this.#probes = new ProbeTracker(context, reports, () =>
      parts.schedule.invalidate('the log does not accept entries'),
    );
    this.outdatedProbes = new OutdatedProbes(context, reports, parts.schedule);
    this.#resumed = new ResumedProbes(context, reports);
    this.#locks = new ShutdownLocks(context, parts.schedule);
    this.#awaited = new AwaitedReports(context, reports);
  }

  get state(): PlannerView['state'] {
    const { current, schedule } = this.#parts;
    if (this.#computing) return 'computing';
    if (this.#walks.length > 0) return 'running';
    return current.refused.size > 0 || schedule.isOutdated ? 'blocked' : 'idle';
  }

  get isAtRest(): boolean {
    return this.#walks.length === 0 && !this.#computing && !this.#parts.schedule.isOutdated;
  }

  coverage(): ReturnType<PlannerView['coverage']> {
    const { graph, index } = this.#newest;
    // An aborted transition has dropped actions that the next one may have again.
    const open = this.#parts.schedule.isOutdated
      ? [...(graph?.synapses.map(({ action }) => action) ?? []), ...this.#parts.current.inFlight()]
      : this.#walks.flatMap(({ walker }) => walker.openActions());
    return { index, resources: changedResources(open, this.#context.replica.facts) };
  }

  /** Whether no transition is being computed, executed or due. A failing one is not due during its backoff. */
  get #isQuiet(): boolean {
    const { schedule } = this.#parts;
    return this.#walks.length === 0 && !this.#computing && !(schedule.isOutdated && schedule.isTransitionDue);
  }

  advance(): void {
    const { schedule, reports } = this.#parts;
    const { timers } = this.#context;
    const { stalled, failedProbes } = this.#planning;
    const isIdle = () => this.#walks.length === 0 && !this.#computing;
    const due = { nextDeadlineMs: () => schedule.nextDeadlineMs(isIdle()) };
    for (const each of [due, stalled, failedProbes, this.retries, this.restarts])
      timers.follow('transition', each);
    schedule.advance();
    for (const { node, resource } of failedProbes.takeDue()) {
      reports.forget(node, resource);
      sendReprobe(this.#context, node, resource);
    }
    this.#noteStalls();
    for (const id of this.restarts.takeDue())
      schedule.invalidateAndRetry(`the backoff of ${id} has ended`, 'timer');
    for (const walk of this.#walks) walk.advance();
    for (const walk of this.#walks) if (walk.walker.ended) this.#conclude(walk);
    this.outdatedProbes.advance();
    this.#noteProbed();
    this.#noteLocalFailover();
    this.#noteFencedSources();
    this.#noteReleasedNames();
    this.#locks.advance(this.#isQuiet);
    this.#proposeStopFencings();
    if (this.isAtRest && this.migrations.hasEnded) schedule.invalidate('a live migration has ended');
    this.#planIfDue();
    const isCurrent = !schedule.isOutdated || (this.#walks.length > 0 && !schedule.hasPendingChanges);
    if (isCurrent && !this.#computing) this.#newest.index = this.#context.replica.appliedIndex;
    // A transition goes first, because it may make the retry unnecessary.
    if (!this.#computing) this.#guardedRetries.advance();
  }

  #planIfDue(): void {
    const { schedule, planned } = this.#parts;
    if (!schedule.isOutdated || this.#computing || !this.#awaited.areComplete(this.#planning.stalled.cutOff))
      return;
    if (this.#walks.length === 0) {
      if (schedule.isTransitionDue && !this.#probes.isRecording) this.#compute();
    } else if (schedule.isLookaheadDue) {
      schedule.lookaheadStarted();
      if (schedule.waitsForProbes) {
        schedule.scheduleLookahead();
        return;
      }
      planned.snapshotNodeStates();
      this.#runEngine(true);
    }
  }

  computed(token: number, answer: PolicyAnswer): void {
    if (this.retries.computed(token, answer))
      this.#parts.schedule.invalidateAndRetry(
        'retrying a resource that failed on all eligible nodes',
        'timer',
      );
    const computing = this.#computing;
    if (computing?.token !== token) return;
    const input = answer.error === undefined && this.#planning.revise(computing.input, answer.graph);
    this.#computing = input ? { ...computing, input, token: this.#emit(input) } : undefined;
    if (input) return;
    const { schedule, planned } = this.#parts;
    if (answer.error === undefined) {
      this.#newest = { graph: answer.graph, index: computing.appliedIndex };
      planned.updateFromResult(answer);
      this.restarts.update(answer);
      this.outdatedProbes.update(answer, computing.configIndex);
      this.#resumed.update(answer);
      this.stopFencings.update(answer);
      // Before the fencing begins, because its target may be this leader.
      this.#proposeStopFencings();
      this.retries.update(answer.exhausted ?? {});
    }
    if (computing.isLookahead) {
      if (this.#walks.length > 0 && answer.error === undefined) this.#applyLookahead(computing, answer);
      return;
    }
    if (answer.error !== undefined) {
      this.#failed(answer.error);
      return;
    }
    this.problem = undefined;
    if (schedule.discards()) return;
    this.#start(computing, answer, this.#planning.executable(computing.input, answer));
    schedule.started(answer);
  }

  /**
   * Returns the active resources on a node that are unmanaged or in maintenance, according to an up-to-date transition.
   * Resources that are blocked by a failure are not included.
   */
  unmanagedOn(member: string): readonly string[] {
    const instances = this.state === 'idle' ? (this.kept[0]?.answer.instances ?? []) : [];
    return instances
      .filter(({ node, managed, blocked }) => node === member && !managed && !blocked)
      .map(({ resource }) => resource);
  }

  #proposeStopFencings(): void {
    const commands = this.stopFencings.takeCommands();
    if (commands.length === 0) return;
    this.#context.replica.propose(commands, () => this.stopFencings.proposed(commands));
  }

  /** Gives up the commands to a node that is cut off, as their results would not arrive. */
  #noteStalls(): void {
    const { stalled } = this.#planning;
    const { current, schedule } = this.#parts;
    if (!stalled.update()) return;
    schedule.invalidateAndRetry('a disk or link has stalled or recovered');
    for (const name of stalled.cutOff.filter((each) => current.isBusy(each))) {
      current.memberGone(name);
      current.barrier(name);
    }
  }

  /** Requests a transition once nodes that were being probed can accept resources. */
  #noteProbed(): void {
    const { members } = this.#context.replica.state;
    const probed = this.#planning.beingProbed.filter((name) => members.get(name)?.probed !== false);
    if (probed.length === 0) return;
    this.#planning.beingProbed = this.#planning.beingProbed.filter((name) => !probed.includes(name));
    this.#parts.schedule.invalidate(`${probed.join(', ')} can now run resources`);
  }

  #noteLocalFailover(): void {
    const { isLocal } = this.#context.availability;
    if (isLocal === this.#wasLocal) return;
    this.#wasLocal = isLocal;
    const who = isLocal ? 'the nodes manage' : 'the leader manages';
    this.#parts.schedule.invalidateAndRetry(`${who} the resources that prefer availability`);
  }

  #noteFencedSources(): void {
    if (this.#heldMigrations === 0) return;
    const held = sentByLostNodes(this.#context.replica.state).length;
    if (held < this.#heldMigrations)
      this.#parts.schedule.invalidateAndRetry('the source of a live migration was fenced');
    this.#heldMigrations = held;
  }

  /** Requests a transition once a deleted resource that was left running no longer blocks its successor. */
  #noteReleasedNames(): void {
    if (this.#keptRemoved === 0) return;
    const kept = this.#countKeptRemoved();
    if (kept < this.#keptRemoved) this.#parts.schedule.invalidateAndRetry('a deleted resource has stopped');
    this.#keptRemoved = kept;
  }

  #countKeptRemoved(): number {
    const { state, facts } = this.#context.replica;
    return facts.value('stop-removed-resources') ? 0 : [...state.retired.held(state.ownershipRecords)].length;
  }

  /** Applies a lookahead: fences nodes at once and starts the actions that are independent of those in flight. */
  #applyLookahead(computing: Computing, answer: PolicyAnswer): void {
    const { current, schedule, planned } = this.#parts;
    const fences = planned.fenceEarly(answer);
    const mayBegin = !schedule.hasPendingChanges && this.#walks.length < MAX_WALKS;
    const reserved = mayBegin ? current.reserved() : [];
    const part = mayBegin && this.#planning.executable(computing.input, answer, reserved);
    const hasPart = part && part.synapses.length > 0;
    if (hasPart || (mayBegin && hasOtherWork(answer.graph, reserved))) schedule.makeWay();
    if (hasPart) this.#start(computing, answer, part);
    else if (fences) this.#keep(++current.newest, computing, answer);
  }

  #start(computing: Computing, answer: PolicyAnswer, graph: PolicyAnswer['graph']): void {
    const { current, reports, schedule } = this.#parts;
    const number = ++current.newest;
    this.#keep(number, computing, answer);
    if (this.#walks.length === 0) current.delays.retain(graph);
    current.notifications.retain(graph, this.#walks.length > 0);
    current.delays.isUrgent = this.#hasDeadline(answer);
    // A concurrent transition has only some of the probes, so it cannot show that a node is fully probed.
    const survey =
      this.#walks.length === 0 ? this.#probes : new ProbeTracker(this.#context, reports, () => undefined);
    const walk = new TransitionWalk(this.#context, { ...this.#parts, survey }, { number, graph });
    if (answer.isProvisional) this.#provisional.add(walk);
    this.unannounced.started(graph, walk.walker);
    current.number = number;
    this.#setWalks([...this.#walks, walk]);
    if (graph.synapses.length === 0) return;
    const { token } = computing;
    this.#context.outbox.emit({ kind: 'keepInput', token, transition: current.id });
    this.#context.outbox.log('info', 'transition', answer.summary.join('; ') || 'transition started', {
      transition: current.id,
      actions: graph.synapses.length,
      causes: [...schedule.causes.newest.keys()],
      causeTypes: [...schedule.causes.newest.values()],
      steps: plannedSteps(graph),
    });
  }

  /** Returns true if a node is shutting down, or a resource still runs whose ticket another site may get. */
  #hasDeadline({ instances, awaitedTickets = {} }: PolicyAnswer): boolean {
    const { stopAll, members } = this.#context.replica.state;
    return (
      stopAll ||
      [...members.values()].some(({ leaving }) => leaving) ||
      instances.some(({ node, resource }) => node !== null && Object.hasOwn(awaitedTickets, resource))
    );
  }

  #conclude(ended: TransitionWalk): void {
    const conclusion = ended.conclude();
    this.#setWalks(this.#walks.filter((walk) => walk !== ended));
    // A resource that was stopped because it depended on a deleted one may now start again.
    this.#parts.schedule.finished(conclusion, this.#isRemoving || this.#provisional.has(ended));
    // The log is about to record these nodes as probed, so another transition is needed. A cut-off node got no probes.
    const { beingProbed, stalled } = this.#planning;
    if (this.#walks.length === 0 && beingProbed.some((name) => !stalled.cutOff.includes(name)))
      this.#parts.schedule.invalidate('nodes were probed');
  }

  #setWalks(walks: readonly TransitionWalk[]): void {
    this.#walks = walks;
    this.#parts.current.walks = walks;
  }

  #keep(transition: number, { input, reportsVersion }: Computing, answer: PolicyAnswer): void {
    const { replica, wallMs } = this.#context;
    const id = `${replica.consensus.term}.${transition}`;
    this.kept.unshift({ id, input, answer, reportsVersion, atMs: wallMs });
    this.kept.length = Math.min(this.kept.length, KEPT);
  }

  #compute(): void {
    this.#parts.schedule.planning();
    this.#probes.start(this.#planning.stalled.cutOff);
    this.#runEngine(false);
  }

  #runEngine(isLookahead: boolean): void {
    const { reports } = this.#parts;
    const { replica } = this.#context;
    let input: ClusterInformation;
    try {
      this.#resumed.orderDue();
      input = this.#planning.begin(isLookahead);
    } catch (error) {
      this.#failed(error instanceof Error ? error.message : String(error));
      return;
    }
    this.#heldMigrations = sentByLostNodes(replica.state).length;
    this.#keptRemoved = this.#countKeptRemoved();
    this.#isRemoving = this.#keptRemoved === 0 && activeRetired(replica.state, reports).size > 0;
    this.#computing = {
      token: this.#emit(input),
      input,
      reportsVersion: reports.version,
      configIndex: replica.state.configIndex,
      appliedIndex: replica.appliedIndex,
      isLookahead,
    };
  }

  /** Holds still until the next attempt. Changes are still accepted, so that the operator can remove the cause. */
  #failed(problem: string): void {
    this.problem = problem;
    this.#context.outbox.log('error', 'policy-failed', problem, {});
    this.#parts.schedule.failed();
  }

  #emit(input: ClusterInformation): number {
    const token = this.#nextToken++;
    this.#context.outbox.emit({ kind: 'compute', token, input });
    return token;
  }
}

/** Returns whether a plan acts on a resource that none of these actions concerns. */
function hasOtherWork({ synapses }: ActionGraph, actions: readonly GraphAction[]): boolean {
  const known = new Set(actions.map(({ resource }) => resource?.id));
  return synapses.some(({ action }) => action.resource !== undefined && !known.has(action.resource.id));
}
