import {
  type ReadOnlyLeader,
  type ReadOnlyNode,
  type ReplicatedState,
  type ReportRegistry,
  utcOffsetOf,
} from '@holdfast/cluster-state';
import {
  type ActionGraph,
  type ClusterInformation,
  ConfigurationFacts,
  type GraphAction,
  type RevisionedConfiguration,
} from '@holdfast/model';
import type { PolicyAnswer } from './answer/policy-answer.ts';
import { assuming } from './engine-input/cluster-view.ts';
import { FailedProbes } from './engine-input/failed-probes.ts';
import { withRestrictions } from './engine-input/node-restrictions.ts';
import { StalledNodes } from './engine-input/stalled-nodes.ts';
import { StopFencings } from './engine-input/stop-fencings.ts';
import { TrackedInstances } from './engine-input/tracked-instances.ts';
import { notifyingInstances, UnannouncedLosses } from './engine-input/unannounced-losses.ts';
import { isNonBlockingProbe, nodesBeingProbed } from './engine-input/unprobed-nodes.ts';
import { againstRepeating, MigrationHolds } from './migration-holds.ts';
import { engineInput, executableGraph, type InputSources } from './pipeline.ts';
import { DelayedRestarts } from './schedule/delayed-restarts.ts';

/** Node records and reports to use instead of the real ones. */
export interface Hypothetical {
  readonly members: ReplicatedState['members'];
  readonly reports: ReportRegistry;
}

/** The parts of the leader from which inputs are built. */
export type PlanningSources = Pick<ReadOnlyLeader, 'reports' | 'fencing' | 'arrivals'>;

/** Holds what a leader remembers between runs of the policy engine, and selects the pipeline's sources for each use. */
export class Planning {
  readonly migrations: MigrationHolds;
  readonly failedProbes: FailedProbes;
  readonly restarts: DelayedRestarts;
  readonly stalled: StalledNodes;
  readonly unannounced: UnannouncedLosses;
  readonly stopFencings: StopFencings;
  /** Nodes on which the newest transition places nothing because they are still being probed. */
  beingProbed: readonly string[] = [];
  readonly #context: ReadOnlyNode;
  readonly #leader: PlanningSources;
  readonly #tracked: TrackedInstances;

  constructor(context: ReadOnlyNode, leader: PlanningSources) {
    this.#context = context;
    this.#leader = leader;
    this.#tracked = new TrackedInstances(context);
    this.migrations = new MigrationHolds(context, leader.reports);
    this.failedProbes = new FailedProbes(context, leader.reports, this.#tracked);
    this.restarts = new DelayedRestarts(context, leader.reports);
    this.stalled = new StalledNodes(context);
    this.unannounced = new UnannouncedLosses(context);
    this.stopFencings = new StopFencings(context, leader.reports);
  }

  /** Starts the computation of a transition, and returns its input. */
  begin(isLookahead: boolean): ClusterInformation {
    this.#tracked.scan();
    this.failedProbes.scan();
    this.restarts.scan();
    this.beingProbed = nodesBeingProbed(this.#context, this.#leader.reports);
    for (const { name, status, incarnation } of this.#context.replica.state.members.values())
      if (status === 'lost') this.unannounced.remember(name, incarnation);
    const { migrations } = this;
    migrations.begin();
    const unannounced = this.unannounced.begin(isLookahead);
    return engineInput({ ...this.#placementSources(), migrations, unannounced });
  }

  /** Returns the input to compute instead if the graph repeats a failed migration, or undefined if it may run. */
  revise(input: ClusterInformation, graph: ActionGraph): ClusterInformation | undefined {
    const repeated = this.migrations.repeatedBy(graph);
    return repeated && withRestrictions(input, againstRepeating(repeated.values()));
  }

  /**
   * Returns the graph to execute.
   * @param underWay the actions in flight, to obtain only the part that is independent of them
   */
  executable(
    input: ClusterInformation,
    { graph }: PolicyAnswer,
    underWay?: readonly GraphAction[],
  ): ActionGraph {
    const { state, facts } = this.#context.replica;
    const { reports } = this.#leader;
    const isNonBlocking = (action: GraphAction) =>
      isNonBlockingProbe(this.#context, { tracked: this.#tracked, reports }, action) ||
      this.failedProbes.isRetry(action);
    return executableGraph(graph, {
      state,
      facts,
      reports,
      isNonBlocking,
      hasRun: (instance) => this.#tracked.wasOwned(instance),
      input,
      underWay,
      isLocal: this.#context.availability.isLocal,
    });
  }

  /** Returns the current input, without the nodes that cannot take resources at present. */
  placementView(): ClusterInformation {
    return engineInput(this.#placementSources());
  }

  /**
   * Returns the policy engine input as it would be after a node has failed.
   * @param isFenced true to assume that the node was fenced, false to assume that fencing failed
   * @param isExecuted true for the input of the transition that would follow
   */
  viewWithout(member: string, isFenced: boolean, isExecuted = false): ClusterInformation {
    const { state } = this.#context.replica;
    const members = new Map(state.members);
    const record = members.get(member);
    if (record) members.set(member, { ...record, status: isFenced ? 'fenced' : 'lost' });
    const reports = this.#leader.reports.without(member);
    const owns = isExecuted ? notifyingInstances(this.#context, member) : [];
    return engineInput({
      ...this.#sources(undefined, { members, reports }),
      stalled: this.stalled,
      cutOff: this.stalled.cutOff,
      ...(isFenced && { unannounced: new Map([[member, owns]]) }),
    });
  }

  /** Returns the current policy engine input or, given a configuration, the input if that were committed. */
  view(configuration?: RevisionedConfiguration, hypothetical?: Hypothetical): ClusterInformation {
    return engineInput(this.#sources(configuration, hypothetical));
  }

  #placementSources(): InputSources {
    const { beingProbed, stalled } = this;
    return { ...this.#sources(), beingProbed, stalled, cutOff: stalled.cutOff, delaysRestarts: true };
  }

  #sources(configuration?: RevisionedConfiguration, hypothetical?: Hypothetical): InputSources {
    const { fencing } = this.#leader;
    const { replica, wallMs } = this.#context;
    const { state } = replica;
    const { members, reports } = hypothetical ?? { members: state.members, reports: this.#leader.reports };
    const facts = configuration
      ? new ConfigurationFacts(configuration.configuration, undefined, replica.ruleTime)
      : replica.facts;
    const hasDevices = configuration
      ? fencing.enabledBy(configuration.configuration, facts)
      : fencing.enabled;
    const haveWatchdog = !hasDevices && fencing.watchdogs.replacesDevices(facts, members);
    const isFencing = hasDevices || haveWatchdog;
    const retired = configuration
      ? state.retired.after(state.configuration.configuration, configuration.configuration, state)
      : state.retired;
    return {
      state: assuming(state, { members, retired, configuration: configuration ?? state.configuration }),
      facts,
      reports,
      leader: replica.consensus.self,
      drained: state.drain.standbyNode,
      hasFailedToFence: (node) => fencing.hasFailed(node),
      wallMs,
      fencing: isFencing,
      haveWatchdog,
      liveMigration: isFencing || !facts.value('unsafe-recovery'),
      failedProbes: this.failedProbes,
      stopFencings: this.stopFencings,
      arrivals: this.#leader.arrivals,
      unfences: (agent) => this.#context.fenceAgents.traitsOf(agent).unfences,
      utcOffsetSeconds: utcOffsetOf(this.#context),
    };
  }
}
