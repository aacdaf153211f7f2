import { type ActionGraph, INFINITY_SCORE } from '@holdfast/model';
import {
  ActionFlag,
  type ClusterState,
  type NodeInstance,
  type ResourceInstance,
  Role,
} from '../state/index.ts';
import { isAvailable } from '../steps/node-available.ts';
import { FencingWaits, fencesNode } from './fencing-waits.ts';
import { ancestry } from './include-input.ts';

/** Tasks that are required before assignment only if the resource's definition has changed. */
const DEFINITION_CHANGE_TASKS: ReadonlySet<string> = new Set(['start', 'stop', 'reload-agent']);

/**
 * Returns the healthy instances that have no reason of their own to stop: no failure, ban, changed definition or
 * unavailable node. Must be called before assignment, which mixes in the effects of other resources.
 */
export function healthyInstances(state: ClusterState): ReadonlySet<ResourceInstance> {
  return new Set(state.allResources.filter(isHealthyInPlace));
}

function isHealthyInPlace(resource: ResourceInstance): boolean {
  const { runningOn, allowed, launched, danglingMigrations, partialMigrationSource } = resource;
  const [node] = runningOn;
  if (node === undefined || runningOn.length > 1 || !resource.isPrimitive || !resource.managed) return false;
  if (resource.failed || resource.blocked || resource.removed || resource.startPending) return false;
  if (resource.reload || danglingMigrations.length > 0 || partialMigrationSource !== undefined) return false;
  // Exclude connections, containers, resources on remote nodes and bundle parts: other resources can make them stop.
  if (resource.isRemoteConnection || launched.length > 0 || node.isRemoteKind) return false;
  if (resource.top(true).isBundle) return false;
  if (!isAvailable(node) || !allowed.has(node.index) || allowed.score(node.index) < 0) return false;
  return !resource.actions.some(
    (action) => DEFINITION_CHANGE_TASKS.has(action.task) && !action.is(ActionFlag.optional),
  );
}

/**
 * Returns the graph with the stops of healthy instances deferred until after fencing, if their restart waits for
 * fencing anyway. This covers moves that only rebalance the cluster and restarts caused by such moves. Pacemaker stops
 * the instance at once, which causes needless downtime if fencing fails. A stop is not deferred if that would delay
 * other actions.
 */
export function deferMovesUntilFenced(
  graph: ActionGraph,
  healthy: ReadonlySet<ResourceInstance>,
): ActionGraph {
  const { synapses } = graph;
  if (!synapses.some(({ action }) => fencesNode(action))) return graph;
  const inGraph = new Set(synapses.map(({ action }) => action.id));
  const idsOf = ({ actionsByTask }: ResourceInstance, ...tasks: readonly string[]): readonly number[] =>
    tasks.flatMap((task) => actionsByTask.get(task) ?? []).flatMap(({ id }) => (inGraph.has(id) ? [id] : []));
  const stopping = [...healthy].filter((each) => idsOf(each, 'stop').length > 0 && !isMovingInstance(each));
  if (stopping.length === 0) return graph;
  const waits = new FencingWaits(synapses);
  const earlyStopsOf = (each: ResourceInstance): readonly number[] =>
    idsOf(each, 'stop', 'demote').filter((id) => !waits.has(id));
  let deferred = new Set(stopping.filter((each) => idsOf(each, 'start').some((id) => waits.has(id))));
  for (let before = -1; before !== deferred.size;) {
    before = deferred.size;
    const deferrable = waits.canWait(new Set([...deferred].flatMap(earlyStopsOf)));
    // A restart caused by a lost, failed or new resource is not mere rebalancing, so its stop is not deferred.
    const late = waits.afterOtherStarts(
      new Set([...deferred].flatMap((each) => idsOf(each, 'start', 'promote'))),
    );
    const keepsRunning = (each: ResourceInstance): boolean =>
      deferred.has(each) || earlyStopsOf(each).length === 0;
    deferred = new Set(
      [...deferred].filter(
        (each) =>
          earlyStopsOf(each).every((id) => deferrable.has(id)) &&
          !idsOf(each, 'start').some((id) => late.has(id)) &&
          mayStay(each, keepsRunning),
      ),
    );
  }
  return { ...graph, synapses: waits.hold(new Set([...deferred].flatMap(earlyStopsOf))) };
}

/**
 * Returns whether a clone or bundle instance moves. Such a move is not deferred, because the per-node limit may have
 * changed and instances are sticky anyway.
 */
function isMovingInstance(resource: ResourceInstance): boolean {
  return resource.assignedTo !== resource.runningOn[0] && resource.top(true).isCollective;
}

/** Returns whether an instance can stay on its node without violating a mandatory colocation. */
function mayStay(resource: ResourceInstance, keepsRunning: (each: ResourceInstance) => boolean): boolean {
  const node = resource.runningOn[0] as NodeInstance;
  return ancestry(resource).every((part) =>
    [...part.colocations, ...part.colocatedWithThis].every((colocation) => {
      const { score, dependent, primary, nodeAttribute, dependentRole, primaryRole } = colocation;
      if (Math.abs(score) < INFINITY_SCORE) return true;
      if (nodeAttribute !== undefined || Math.max(dependentRole, primaryRole) > Role.started) return false;
      const others = (dependent === part ? primary : dependent).primitives();
      const here = others.filter(({ runningOn }) => runningOn.includes(node));
      if (score < 0) return here.length === 0;
      return (here.length > 0 || primary === part) && here.every(keepsRunning);
    }),
  );
}
