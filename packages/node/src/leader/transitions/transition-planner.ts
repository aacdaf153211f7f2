import {
  type ActionGraph,
  type ClusterInformation,
  ConfigurationFacts,
  type GraphAction,
  type RevisionedConfiguration,
} from '@holdfast/model';
import type { PolicyAnswer } from '../../io.ts';
import { utcOffsetOf } from '../../local-time.ts';
import type { NodeContext } from '../../node-context.ts';
import type { ReplicatedState } from '../../replicated/replicated-state.ts';
import type { TimedPart } from '../../timed-part.ts';
import { clusterView } from '../engine-input/cluster-view.ts';
import { FailedProbes } from '../engine-input/failed-probes.ts';
import { sentByLostNodes } from '../engine-input/interrupted-migrations.ts';
import { activeRetired } from '../engine-input/removed-resources.ts';
import { StalledMembers } from '../engine-input/stalled-members.ts';
import { TrackedInstances } from '../engine-input/tracked-instances.ts';
import {
  isNonBlockingProbe,
  nodesBeingProbed,
  withNodesBanned,
  withoutProbeWaits,
} from '../engine-input/unprobed-members.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';
import { AwaitedReports } from '../members/awaited-reports.ts';
import type { ReportRegistry } from '../members/report-registry.ts';
import { ProbeTracker } from '../ownership/probe-tracker.ts';
import { independentPart, ResourceFamilies } from './independent-part.ts';
import { MigrationHolds } from './migration-holds.ts';
import { plannedSteps } from './planned-steps.ts';
import { StartRetries } from './start-retries.ts';
import { TransitionWalk, type WalkParts } from './transition-walk.ts';

/** A computed transition with its input, retained so that it can be explained. */
export interface KeptTransition {
  readonly id: string;
  readonly input: ClusterInformation;
  readonly answer: PolicyAnswer;
  /** Version of the report registry from which the transition was computed. */
  readonly reportsVersion: number;
  readonly atMs: number;
}

interface Computing {
  readonly token: number;
  readonly input: ClusterInformation;
  readonly reportsVersion: number;
  /** Whether this is a lookahead during running transitions, used only for fencing and independent actions. */
  readonly isLookahead: boolean;
}

/** The leader components that the planner uses. */
export interface PlannerParts extends Omit<WalkParts, 'survey'> {
  readonly fencing: FenceCoordinator;
}

const KEPT = 10;
const MAX_WALKS = 8;
/** Lowest feature level at which a node distinguishes a resent command that it is executing from a stale one. */
const CONCURRENT_TRANSITIONS_LEVEL = 2;

/**
 * Computes transitions with the policy engine, one at a time, and executes them. A change aborts a transition by
 * dropping its actions that have not started. The next transition waits for the actions in flight, except for its part
 * that is independent of them.
 */
export class TransitionPlanner {
  readonly kept: KeptTransition[] = [];
  /** The error of the last policy engine run for a transition; undefined if it succeeded. */
  problem: string | undefined;
  readonly retries: StartRetries;
  readonly migrations: MigrationHolds;
  readonly #context: NodeContext;
  readonly #parts: PlannerParts;
  readonly #probes: ProbeTracker;
  readonly #awaited: AwaitedReports;
  readonly #tracked: TrackedInstances;
  readonly #failedProbes: FailedProbes;
  readonly #stalled: StalledMembers;
  readonly #guardedRetries: Required<TimedPart>;
  /** Nodes on which the newest transition places nothing because they are still being probed. */
  #beingProbed: readonly string[] = [];
  #walks: readonly TransitionWalk[] = [];
  #computing: Computing | undefined;
  #nextToken = 1;
  /** Whether a deleted resource was still running when the last computation started. */
  #isRemoving = false;
  /** Number of live migrations that the last transition left unmanaged until their sources are fenced. */
  #heldMigrations = 0;

  constructor(context: NodeContext, parts: PlannerParts) {
    this.#context = context;
    this.#parts = parts;
    this.retries = new StartRetries(context, {
      view: () => this.#placementView(),
      compute: (input) => this.#emit(input),
    });
    this.#guardedRetries = context.boundaries.around('the retry of failed starts', this.retries);
    this.#stalled = new StalledMembers(context);
    this.migrations = new MigrationHolds(context, parts.reports);
    this.#probes = new ProbeTracker(context, parts.reports);
    this.#awaited = new AwaitedReports(context, parts.reports);
    this.#tracked = new TrackedInstances(context);
    this.#failedProbes = new FailedProbes(context, parts.reports, this.#tracked);
  }

  get state(): 'idle' | 'computing' | 'running' | 'blocked' {
    const { current, schedule } = this.#parts;
    if (this.#computing) return 'computing';
    if (this.#walks.length > 0) return 'running';
    return current.refused.size > 0 || schedule.isOutdated ? 'blocked' : 'idle';
  }

  /** Whether no transition is in progress and none needs to be computed. */
  get isAtRest(): boolean {
    return this.#walks.length === 0 && !this.#computing && !this.#parts.schedule.isOutdated;
  }

  /** Whether no transition is being computed, executed or due. A failing one is not due during its backoff. */
  get #isQuiet(): boolean {
    const { schedule } = this.#parts;
    return this.#walks.length === 0 && !this.#computing && !(schedule.isOutdated && schedule.isTransitionDue);
  }

  advance(): void {
    const { schedule, planned } = this.#parts;
    schedule.advance();
    this.#failedProbes.advance();
    if (this.#stalled.update()) schedule.invalidateAndRetry('a disk has stalled or recovered');
    for (const walk of this.#walks) walk.advance();
    for (const walk of this.#walks) if (walk.walker.ended) this.#conclude(walk);
    this.#noteProbed();
    this.#noteFencedSources();
    if (this.isAtRest && this.migrations.hasEnded) schedule.invalidate('a live migration has ended');
    if (this.#isQuiet) this.#guardedRetries.advance();
    if (!schedule.isOutdated || this.#computing || !this.#awaited.areComplete()) return;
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

  nextDeadlineMs(): number {
    return Math.min(
      this.#parts.schedule.nextDeadlineMs(this.#walks.length === 0 && !this.#computing),
      ...this.#walks.map((walk) => walk.nextDeadlineMs()),
      this.#guardedRetries.nextDeadlineMs(),
      this.#stalled.nextDeadlineMs(),
      this.#failedProbes.nextDeadlineMs(),
      this.#awaited.nextDeadlineMs(),
    );
  }

  computed(token: number, answer: PolicyAnswer): void {
    if (this.retries.computed(token, answer, this.#isQuiet))
      this.#parts.schedule.invalidateAndRetry(
        'retrying a resource that failed on all eligible nodes',
        'timer',
      );
    const computing = this.#computing;
    if (computing?.token !== token) return;
    const input = answer.error === undefined && this.migrations.revise(computing.input, answer.graph);
    this.#computing = input ? { ...computing, input, token: this.#emit(input) } : undefined;
    if (input) return;
    const { schedule, planned } = this.#parts;
    if (answer.error === undefined) {
      planned.updateFromResult(answer);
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
    this.#start(computing, answer, this.#withoutWaits(answer.graph));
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
      .map(({ resource }) => resource)
      .filter((resource) => !this.migrations.held.has(resource));
  }

  /** Requests a transition once nodes that were being probed can accept resources. */
  #noteProbed(): void {
    const { members } = this.#context.replica.state;
    const probed = this.#beingProbed.filter((name) => members.get(name)?.probed !== false);
    if (probed.length === 0) return;
    this.#beingProbed = this.#beingProbed.filter((name) => !probed.includes(name));
    this.#parts.schedule.invalidate(`${probed.join(', ')} can now run resources`);
  }

  #noteFencedSources(): void {
    if (this.#heldMigrations === 0) return;
    const held = sentByLostNodes(this.#context.replica.state).length;
    if (held < this.#heldMigrations)
      this.#parts.schedule.invalidateAndRetry('the source of a live migration was fenced');
    this.#heldMigrations = held;
  }

  /** Applies a lookahead: fences nodes at once and starts the actions that are independent of those in flight. */
  #applyLookahead(computing: Computing, answer: PolicyAnswer): void {
    const { current, schedule, planned } = this.#parts;
    const { state } = this.#context.replica;
    const fences = planned.fenceEarly(answer);
    const mayBegin =
      !schedule.hasPendingChanges &&
      this.#walks.length < MAX_WALKS &&
      state.featureLevel >= CONCURRENT_TRANSITIONS_LEVEL;
    const part = mayBegin
      ? independentPart(this.#withoutWaits(answer.graph), {
          families: new ResourceFamilies(computing.input.configuration),
          underWay: current.inFlight(),
          isProbed: (member) => state.members.get(member)?.probed === true,
          isNonBlocking: this.#isNonBlocking,
        })
      : undefined;
    if (part) this.#start(computing, answer, part);
    else if (fences) this.#keep(++current.newest, computing, answer);
  }

  #start(computing: Computing, answer: PolicyAnswer, graph: PolicyAnswer['graph']): void {
    const { current, reports, schedule } = this.#parts;
    const number = ++current.newest;
    this.#keep(number, computing, answer);
    // A concurrent transition has only some of the probes, so it cannot show that a node is fully probed.
    const survey = this.#walks.length === 0 ? this.#probes : new ProbeTracker(this.#context, reports);
    const walk = new TransitionWalk(this.#context, { ...this.#parts, survey }, { number, graph });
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

  #conclude(ended: TransitionWalk): void {
    const conclusion = ended.conclude();
    this.#setWalks(this.#walks.filter((walk) => walk !== ended));
    this.#parts.schedule.finished(conclusion, this.#isRemoving);
    // The log is about to record these nodes as probed, so another transition is needed.
    if (this.#walks.length === 0 && this.#beingProbed.length > 0)
      this.#parts.schedule.invalidate('nodes were probed');
  }

  readonly #isNonBlocking = (action: GraphAction): boolean =>
    isNonBlockingProbe(this.#context, { tracked: this.#tracked, reports: this.#parts.reports }, action) ||
    this.#failedProbes.isRetry(action);

  /** Removes the waits for probes of a rejoined node, which would delay recovery, and the stops under a held guest. */
  #withoutWaits(graph: ActionGraph): ActionGraph {
    return withoutProbeWaits(this.migrations.protect(graph), this.#isNonBlocking);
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
    this.#probes.start();
    this.#runEngine(false);
  }

  #runEngine(isLookahead: boolean): void {
    const { reports } = this.#parts;
    const { replica } = this.#context;
    this.#tracked.scan();
    this.#failedProbes.scan();
    this.#beingProbed = nodesBeingProbed(this.#context, reports);
    let input: ClusterInformation;
    try {
      input = this.migrations.begin(this.#placementView());
    } catch (error) {
      this.#failed(error instanceof Error ? error.message : String(error));
      return;
    }
    this.#heldMigrations = sentByLostNodes(replica.state).length;
    this.#isRemoving = activeRetired(replica.state, reports).size > 0;
    this.#computing = { token: this.#emit(input), input, reportsVersion: reports.version, isLookahead };
  }

  /** Holds still until the next attempt. Changes are still accepted, so that the operator can remove the cause. */
  #failed(problem: string): void {
    this.problem = problem;
    this.#context.outbox.log('error', 'policy-failed', problem, {});
    this.#parts.schedule.failed();
  }

  /** Returns the current input, without the nodes that cannot take resources at present. */
  #placementView(): ClusterInformation {
    return this.#stalled.restrict(withNodesBanned(this.view(), this.#beingProbed));
  }

  #emit(input: ClusterInformation): number {
    const token = this.#nextToken++;
    this.#context.outbox.emit({ kind: 'compute', token, input });
    return token;
  }

  /**
   * Returns the policy engine input as it would be after a node has failed.
   * @param proof true to assume that the node was fenced, false to assume that fencing failed
   */
  viewWithout(member: string, proof: boolean): ClusterInformation {
    const members = new Map(this.#context.replica.state.members);
    const record = members.get(member);
    if (record) members.set(member, { ...record, status: proof ? 'fenced' : 'lost' });
    return this.#stalled.restrict(
      this.view(undefined, { members, reports: this.#parts.reports.without(member) }),
    );
  }

  /**
   * Returns the current policy engine input or, given a configuration, the input if that were committed.
   * @param hypothetical node records and reports to use instead of the real ones
   */
  view(
    configuration?: RevisionedConfiguration,
    hypothetical?: { readonly members: ReplicatedState['members']; readonly reports: ReportRegistry },
  ): ClusterInformation {
    const { fencing } = this.#parts;
    const { replica, wallMs } = this.#context;
    const { state } = replica;
    const { members, reports } = hypothetical ?? { members: state.members, reports: this.#parts.reports };
    const facts = configuration
      ? new ConfigurationFacts(configuration.configuration, undefined, replica.ruleTime)
      : replica.facts;
    const hasDevices = configuration
      ? fencing.enabledBy(configuration.configuration, facts)
      : fencing.enabled;
    const haveWatchdog = !hasDevices && fencing.watchdogs.replacesDevices(facts, members);
    const isFencing = hasDevices || haveWatchdog;
    const { holders, holdings, stopAll, siteTickets } = state;
    const retired = configuration
      ? state.retired.after(state.configuration.configuration, configuration.configuration, state)
      : state.retired;
    return clusterView({
      state: {
        members,
        holders,
        holdings,
        stopAll,
        retired,
        siteTickets,
        configuration: configuration ?? state.configuration,
      },
      facts,
      reports,
      leader: replica.consensus.self,
      drained: state.drain.standbyNode,
      wallMs,
      fencing: isFencing,
      haveWatchdog,
      liveMigration: isFencing || !facts.value('unsafe-recovery'),
      read: (member, entry, history) =>
        this.#parts.ownership.arrivals.read(
          member.name,
          entry,
          this.#failedProbes.read(member, entry, history),
        ),
      unfences: (agent) => this.#context.fenceAgents.traitsOf(agent).unfences,
      utcOffsetSeconds: utcOffsetOf(this.#context),
    });
  }
}
