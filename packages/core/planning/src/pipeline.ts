import {
  asNeverRan,
  type NodeRecord,
  neverRan,
  type ReadOnlyLeader,
  type ReplicatedState,
  type ReportedState,
  type ReportRegistry,
} from '@holdfast/cluster-state';
import {
  type ActionGraph,
  type ClusterInformation,
  type Configuration,
  type ConfigurationFacts,
  type GraphAction,
  type ResourceHistory,
  withUnitStopTimeout,
} from '@holdfast/model';
import { absenceHolds } from './engine-input/absent-nodes.ts';
import { withAgentMissingFailures, withGrantedRole } from './engine-input/agent-missing-probes.ts';
import { type ClusterViewOptions, clusterView } from './engine-input/cluster-view.ts';
import { coldMoves, withDerivedOptions, withNodes } from './engine-input/derived-configuration.ts';
import type { FailedProbes } from './engine-input/failed-probes.ts';
import {
  readinessRestrictions,
  sbdRestrictions,
  strayUnits,
  unprovenResources,
} from './engine-input/host-findings.ts';
import { lastDrainedBans, lastDrainedNode } from './engine-input/last-drained.ts';
import { type NodeRestriction, withRestrictions } from './engine-input/node-restrictions.ts';
import {
  type ActiveRetired,
  activeRetired,
  withoutProbesOfRenamed,
  withRemoved,
} from './engine-input/removed-resources.ts';
import { withShutdownLocks } from './engine-input/shutdown-locks.ts';
import type { StalledNodes } from './engine-input/stalled-nodes.ts';
import type { StopFencings } from './engine-input/stop-fencings.ts';
import { withoutProbeWaits } from './engine-input/unprobed-nodes.ts';
import { withUnfencing } from './engine-input/with-unfencing.ts';
import { withoutUnsupported } from './engine-input/without-unsupported.ts';
import { independentPart, ResourceFamilies } from './graph/independent-part.ts';
import { withoutLocalActions } from './graph/local-actions.ts';
import { withMigrationsCompleted } from './graph/migration-graph.ts';
import { withNewStartedLast } from './graph/new-started-last.ts';
import { withNumberedStops } from './graph/numbered-instances.ts';
import { withOriginalTimeouts } from './graph/original-timeouts.ts';
import { withOwnedProbedFirst } from './graph/owned-probed-first.ts';
import { withRenamedProbedLast } from './graph/renamed-probed-last.ts';
import type { MigrationHolds } from './migration-holds.ts';

// Every adjustment of the policy engine's input and output, in the order in which it is applied.

/** The sources of an input. A step is skipped if its source is omitted. */
export interface InputSources extends ClusterViewOptions {
  readonly failedProbes?: Pick<FailedProbes, 'read'>;
  readonly arrivals?: ReadOnlyLeader['arrivals'];
  /** The nodes that have rejoined and can take no resources yet. */
  readonly beingProbed?: readonly string[];
  readonly stalled?: Pick<StalledNodes, 'bans'>;
  readonly migrations?: Pick<MigrationHolds, 'bans'>;
  readonly stopFencings?: Pick<StopFencings, 'show'>;
}

export interface GraphSources {
  readonly state: ReplicatedState;
  readonly facts: ConfigurationFacts;
  readonly reports: ReportRegistry;
  /** Returns true for a probe that no action on another node needs to wait for. */
  readonly isNonBlocking: (action: GraphAction) => boolean;
  /** Returns true for an instance that is known to have had an owner. */
  readonly hasRun: (instance: string) => boolean;
  /** The input from which the graph was computed. */
  readonly input: ClusterInformation;
  /** The actions in flight, if the graph is to run beside other transitions. */
  readonly underWay: readonly GraphAction[] | undefined;
  /** Whether the nodes manage the resources that prefer availability, instead of the leader (rule 30). */
  readonly isLocal: boolean;
}

type Step<Value, Sources> = (value: Value, sources: Sources) => Value;
type NodeSources = InputSources & { readonly member: NodeRecord; readonly entry: ReportedState };
type ConfigurationSources = InputSources & { readonly removed: ReadonlyMap<string, ActiveRetired> };

/** Adjusts the histories that an admitted node has reported. */
const HISTORY_STEPS: readonly Step<readonly ResourceHistory[], NodeSources>[] = [
  // First, because the later steps take a missing agent to mean that nothing runs.
  (all, { state, member, entry }) => withAgentMissingFailures(all, state, member.name, entry),
  (all, { state, member }) => all.map((each) => withGrantedRole(each, state, member.name)),
  (all, { failedProbes, member, entry }) =>
    all.map((each) => failedProbes?.read(member, entry, each) ?? each),
  // After the failed probes, which would hide the failure that this step adds for an interrupted migration.
  (all, { arrivals, member, entry }) => all.map((each) => arrivals?.read(member.name, entry, each) ?? each),
  // Last, because it concerns only the failures that remain.
  (all, { state, member, entry }) =>
    all.map((each) =>
      each.triedWith !== undefined && neverRan(state, member, entry, each) ? asNeverRan(each) : each,
    ),
];

const CONFIGURATION_STEPS: readonly Step<Configuration, ConfigurationSources>[] = [
  // First, so that the other steps also apply to deleted resources that still run.
  (configuration, { removed, facts }) =>
    withRemoved(configuration, removed, facts.value('stop-removed-resources')),
  (configuration, { removed, state, reports }) =>
    withoutProbesOfRenamed(configuration, removed, state, reports),
  (configuration, { fencing, unfences }) =>
    fencing ? withUnfencing(configuration, unfences) : configuration,
  withNodes,
  withDerivedOptions,
  (configuration, { state }) => withUnitStopTimeout(configuration, state.featureLevel),
];

const INPUT_STEPS: readonly Step<ClusterInformation, InputSources>[] = [
  (input, sources) => {
    const removed = activeRetired(sources.state, sources.reports);
    return {
      ...input,
      configuration: run(CONFIGURATION_STEPS, input.configuration, { ...sources, removed }),
    };
  },
  // After the configuration steps, because a deleted resource may be unsupported too.
  (input, { state }) => withoutUnsupported(input, state.configuration.configuration),
  withShutdownLocks,
  (input, { stopFencings }) => stopFencings?.show(input) ?? input,
];

const GRAPH_STEPS: readonly Step<ActionGraph, GraphSources>[] = [
  (graph, { isLocal, facts }) => (isLocal ? withoutLocalActions(graph, facts) : graph),
  // Before the independent part is chosen, which would otherwise exclude all that waits for these probes.
  (graph, { isNonBlocking }) => withoutProbeWaits(graph, isNonBlocking),
  // Before the independent part too, which must exclude these starts while an earlier transition runs the stops.
  withNewStartedLast,
  (graph, { state, input, underWay, isNonBlocking }) => {
    if (underWay === undefined) return graph;
    const families = new ResourceFamilies(input.configuration);
    const isProbed = (member: string) => state.members.get(member)?.probed === true;
    return (
      independentPart(graph, { families, underWay, isProbed, isNonBlocking }) ?? { ...graph, synapses: [] }
    );
  },
  // Before the timeouts, which are looked up under the name that the instance was started with.
  (graph, { reports }) => withNumberedStops(graph, reports),
  (graph, { reports }) => withOriginalTimeouts(graph, reports),
  withMigrationsCompleted,
  (graph, { state, facts }) => withRenamedProbedLast(graph, state, facts),
  // Last, because it omits the edges that would close a cycle with the existing ones.
  (graph, { state, reports }) => withOwnedProbedFirst(graph, state, reports),
];

export function engineInput(sources: InputSources): ClusterInformation {
  const drained = lastDrainedNode(sources) === undefined ? sources.drained : undefined;
  const view = clusterView({ ...sources, drained }, (member, entry) =>
    run(HISTORY_STEPS, [...entry.histories.values()], { ...sources, member, entry }),
  );
  const input = run(INPUT_STEPS, view, sources);
  return withRestrictions(input, restrictionsOf(input.configuration, sources));
}

/** Returns what the policy engine must know and the CIB cannot say. */
function restrictionsOf(configuration: Configuration, sources: InputSources): NodeRestriction[] {
  const { beingProbed = [], stalled, migrations } = sources;
  return [
    ...absenceHolds(configuration, sources),
    ...coldMoves(sources),
    ...readinessRestrictions(sources),
    ...sbdRestrictions(sources),
    ...strayUnits(sources),
    ...unprovenResources(sources),
    ...beingProbed.map((node) => ({ node, kind: 'ban', reason: 'being-probed' }) as const),
    ...(stalled?.bans(configuration) ?? []),
    ...(migrations?.bans(configuration) ?? []),
    ...lastDrainedBans(configuration, sources),
  ];
}

/** Turns the policy engine's graph into the one to execute. */
export function executableGraph(graph: ActionGraph, sources: GraphSources): ActionGraph {
  return run(GRAPH_STEPS, graph, sources);
}

function run<Value, Sources>(steps: readonly Step<Value, Sources>[], first: Value, sources: Sources): Value {
  return steps.reduce((value, step) => step(value, sources), first);
}
