import type { ClusterInformation } from '@holdfast/model';
import { completeActions } from './actions/complete-actions.ts';
import { handleConfigurationChanges } from './actions/config-changes.ts';
import { scheduleFencingAndShutdowns } from './actions/fencing.ts';
import { updateMaintenanceModes } from './actions/maintenance-update.ts';
import { createNotifications } from './actions/notifications.ts';
import { scheduleActions } from './actions/schedule-actions.ts';
import { scheduleStrayStops } from './actions/stray-stops.ts';
import { assignResources } from './assign/assign.ts';
import { noteOrderedProviders } from './assign/provider-room.ts';
import { protectsProviders } from './assign/utilization.ts';
import { summarise } from './explain/decisions.ts';
import { explain } from './explain/explain.ts';
import { instanceStates } from './explain/instance-state.ts';
import { readNodeModes } from './explain/node-modes.ts';
import { placementLines, scoreLines } from './explain/scores.ts';
import { buildGraph } from './graph/build-graph.ts';
import { deferMovesUntilFenced, healthyInstances } from './graph/defer-moves-until-fenced.ts';
import { loopedMigrations } from './graph/looped-migrations.ts';
import { createInternalConstraints } from './internal-constraints/internal-constraints.ts';
import { applyNodeCriteria, banDelayedInstances } from './node-criteria/apply-node-criteria.ts';
import { banCrashLoops } from './node-criteria/crash-loop-bans.ts';
import { delayFailbacks } from './node-criteria/failback-delay.ts';
import { applyHealth } from './node-criteria/health.ts';
import { banUnreadyNodes } from './node-criteria/readiness-bans.ts';
import { applyObstacles, hasObstacles } from './obstacles/apply-obstacles.ts';
import { Dependencies } from './obstacles/dependencies.ts';
import { banUnknownPrimaries } from './obstacles/fixed-partners.ts';
import { fenceStuck, stuckWithoutTicket } from './obstacles/lost-tickets.ts';
import { hasCompetition, unplaceWaitingCompetitors } from './obstacles/waiting-competitors.ts';
import { applyOrderings } from './orderings/apply-orderings.ts';
import type { ComputeOptions, PolicyResult, ResourceExplanation } from './result.ts';
import { costlyBans } from './review/costly-bans.ts';
import { idleDependents, isCalmer, strandedInstances } from './review/wasted-capacity.ts';
import type { ClusterState } from './state/cluster-state.ts';
import { resourceParameters } from './steps/digests.ts';
import type { LiftableBan } from './steps/locations.ts';
import { unpackAbsentNodes } from './unpack/absent-nodes.ts';
import { unpackInput } from './unpack/cluster.ts';
import { unpackConstraints } from './unpack/constraints/constraints.ts';
import { unpackRestrictions } from './unpack/restrictions.ts';

/** Computes the next transition (placement and action graph) from configuration and status. It is a pure function. */
export function computeTransition(input: ClusterInformation, options: ComputeOptions = {}): PolicyResult {
  let plan = computePacked(input, options, new Set());
  for (;;) {
    const { lifted } = plan.corrections;
    const plans = new Map<string, Plan>();
    const without = (keys: readonly string[]): Plan => {
      const known = plans.get(keys.join()) ?? computePacked(input, options, new Set([...lifted, ...keys]));
      plans.set(keys.join(), known);
      return known;
    };
    const costly = costlyBans(plan, without);
    if (costly.length === 0) break;
    plan = without(costly);
  }
  // A resource whose live migration would wait for itself is stopped and started instead.
  const unmoved = loopedMigrations(plan.result.graph);
  return (unmoved.size === 0 ? plan : computeOnce(input, options, { ...plan.corrections, unmoved })).result;
}

/** Each further run can strand other instances, but costs as much as the first. */
const MAX_REPACKINGS = 3;

/** Plans again where the greedy assignment has wasted capacity, or has moved a service for nothing. */
function computePacked(
  input: ClusterInformation,
  options: ComputeOptions,
  lifted: ReadonlySet<string>,
): Plan {
  let plan = computeOnce(input, options, { lifted });
  if (!protectsProviders(plan.state)) return plan;
  for (let round = 0; round < MAX_REPACKINGS; round++) {
    const stranded = plan.state.stranded.union(new Set(strandedInstances(plan.state)));
    if (stranded.size === plan.state.stranded.size) break;
    plan = computeOnce(input, options, { ...plan.corrections, stranded });
  }
  const idle = new Set(idleDependents(plan.state));
  const trial = idle.size > 0 ? computeOnce(input, options, { ...plan.corrections, idle }) : undefined;
  return trial && isCalmer(trial.state, plan.state) ? trial : plan;
}

/** What earlier runs of the engine on the same input have found. */
interface Corrections {
  /** The keys of the bans for crash loops, unfenceable nodes and broken agents that would cost a service. */
  readonly lifted: ReadonlySet<string>;
  /** The ids of the instances whose nodes are fenced, because a ticket cannot be given up otherwise. */
  readonly stuck?: ReadonlySet<string>;
  /** The ids of the instances whose providers must be placed before them. */
  readonly stranded?: ReadonlySet<string>;
  /** The ids of the dependents whose preferences do not count, because they stay down in any case. */
  readonly idle?: ReadonlySet<string>;
  /** The ids of resources that must not live-migrate, regardless of `allow-migrate`. */
  readonly unmoved?: ReadonlySet<string>;
}

interface Plan {
  readonly result: PolicyResult;
  readonly state: ClusterState;
  readonly corrections: Corrections;
  readonly bans: readonly LiftableBan[];
}

function computeOnce(input: ClusterInformation, options: ComputeOptions, corrections: Corrections): Plan {
  const { lifted, unmoved, stranded, idle } = corrections;
  const context = unpackInput(input, options);
  const { state } = context;
  for (const resource of state.allResources) if (unmoved?.has(resource.id)) resource.allowMigrate = false;
  if (idle) for (const resource of state.allResources) resource.drawsInVain = idle.has(resource.id);
  if (stranded) state.stranded = stranded;
  state.recordScores = options.scores ?? true;
  applyHealth(state);
  unpackConstraints(state);
  if (corrections.stuck) fenceStuck(state, corrections.stuck);
  // Read the current state here: a missing ticket may freeze resources while constraints are unpacked, and later stages
  // only decide the next state. Nothing is known of the instances on lost nodes, so they are not reported as active.
  const instances = instanceStates(state);
  const nodes = readNodeModes(state);
  unpackAbsentNodes(context, ['lost', 'fenced']);
  unpackRestrictions(state);
  delayFailbacks(state);
  applyNodeCriteria(state);
  createInternalConstraints(state);
  const dependencies = hasObstacles(state) ? new Dependencies(state) : undefined;
  const stuck = dependencies && !corrections.stuck ? stuckWithoutTicket(state, dependencies) : [];
  // A fencing changes how the rest of the input is read.
  if (stuck.length > 0) return computeOnce(input, options, { ...corrections, stuck: new Set(stuck) });
  if (dependencies) applyObstacles(state, dependencies);
  const competing =
    state.avoidsNeedlessStops && hasCompetition(state)
      ? (dependencies ?? new Dependencies(state))
      : undefined;
  if (competing) unplaceWaitingCompetitors(state, competing);
  if (competing && protectsProviders(state)) noteOrderedProviders(state, competing);
  // These bans pass or may be lifted, so nothing is concluded from them about what can run.
  banDelayedInstances(state);
  const unready = banUnreadyNodes(state, lifted, options.needsReadyNodes === true);
  const loops = banCrashLoops(state, lifted);
  state.avoided = loops.filter(({ instances }) => instances.length > 0);
  const bans = [...unready, ...loops, ...(dependencies ? banUnknownPrimaries(state, lifted) : [])];
  handleConfigurationChanges(state);
  // Pacemaker stops a healthy resource for a move even if the start must wait for fencing; Holdfast defers the stop.
  const healthy = state.pacemakerCompatible ? undefined : healthyInstances(state);
  assignResources(state);
  scheduleActions(state);
  scheduleFencingAndShutdowns(state);
  applyOrderings(state, dependencies);
  scheduleStrayStops(state);
  const decisions = summarise(state);
  createNotifications(state);
  updateMaintenanceModes(state);
  completeActions(state);
  const built = buildGraph(state, (resource, node) => resourceParameters(state, resource, node));
  const graph = healthy ? deferMovesUntilFenced(built, healthy) : built;
  const result = new ComputedTransition({ input, options, state, graph, decisions, instances, nodes });
  return { result, state, corrections, bans };
}

interface Computed {
  readonly input: ClusterInformation;
  readonly options: ComputeOptions;
  readonly state: ClusterState;
  readonly graph: PolicyResult['graph'];
  readonly decisions: PolicyResult['decisions'];
  readonly instances: PolicyResult['instances'];
  readonly nodes: PolicyResult['nodes'];
}

/**
 * The result of `computeTransition`. It is a class so that the lazy getters live on the prototype. With accessors on
 * each result, the garbage collector would retain the whole computation until the next full collection.
 */
class ComputedTransition implements PolicyResult {
  readonly graph: PolicyResult['graph'];
  readonly decisions: PolicyResult['decisions'];
  readonly instances: PolicyResult['instances'];
  readonly nodes: PolicyResult['nodes'];
  readonly state: ClusterState;
  readonly warnings: readonly string[];
  readonly #computed: Computed;
  #explanation: readonly ResourceExplanation[] | undefined;

  constructor(computed: Computed) {
    this.graph = computed.graph;
    this.decisions = computed.decisions;
    this.instances = computed.instances;
    this.nodes = computed.nodes;
    this.state = computed.state;
    this.warnings = computed.state.warnings;
    this.#computed = computed;
  }

  get scores(): PolicyResult['scores'] {
    return scoreLines(this.state);
  }

  get placement(): PolicyResult['placement'] {
    return placementLines(this.state);
  }

  get explanation(): readonly ResourceExplanation[] {
    const { input, options, state, decisions } = this.#computed;
    this.#explanation ??= state.explained
      ? explain(state, decisions)
      : computeTransition(input, { ...options, explain: true, scores: false }).explanation;
    return this.#explanation;
  }
}
