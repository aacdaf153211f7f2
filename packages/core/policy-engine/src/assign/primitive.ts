import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { adjustScoreEverywhere } from '../steps/locations.ts';
import { anyAvailable, effectiveBaseScore, isAvailable } from '../steps/node-available.ts';
import { setNextRole } from '../steps/set-next-role.ts';
import { applyColocation } from './colocation.ts';
import { colocationsOf, colocationsWith } from './colocation-lists.ts';
import { addDependentScores, addMandatoryScores } from './colocation-scores.ts';
import { currentNode } from './current-node.ts';
import { type Assign, assignTo, recordScores, recordUtilization } from './node-assignment.ts';
import { banWithoutProvider } from './provider-room.ts';
import { compareNodes, compareReadiness, sortedNodes } from './sort-nodes.ts';
import { banInsufficientCapacity } from './utilization.ts';

/** Assigns a primitive to its best node. Mandatory colocations go first, so that as many as possible hold. */
export function assignPrimitive(
  state: ClusterState,
  assign: Assign,
  resource: ResourceInstance,
  prefer: NodeInstance | undefined,
  stopIfFail: boolean,
): NodeInstance | undefined {
  const { parent } = resource;
  if (parent !== undefined && !parent.assigning) {
    assign(state, parent, prefer, stopIfFail);
    return resource.assignedTo;
  }
  if (resource.assigned) return resource.assignedTo;
  // Colocations may form a loop. Stop at a resource that is already being assigned.
  if (resource.assigning) return undefined;
  resource.assigning = true;
  applyColocations(state, assign, resource);
  banWithoutProvider(state, resource);
  const { options } = state;
  if (resource.nextRole === Role.stopped) {
    adjustScoreEverywhere(state, resource, -INFINITY_SCORE, 'target-role');
  } else if (resource.nextRole > resource.role && !state.quorate && options.noQuorumPolicy === 'freeze') {
    // A stopped resource gets no next role, so that its start is reported as blocked until quorum returns.
    const frozen = resource.role === Role.stopped ? Role.unknown : resource.role;
    setNextRole(resource, frozen, 'no-quorum-policy=freeze');
  }
  recordScores(state, resource, 'pcmk__primitive_assign');
  resource.allowed.journal?.snapshot();
  // If fencing is enabled without a fence device, starting is unsafe, so the resource is left unmanaged.
  if (options.fencingEnabled && !state.haveFenceDevice) resource.managed = false;
  if (!resource.managed) {
    setNextRole(resource, resource.role, 'unmanaged');
    assignTo(resource, currentNode(resource), { force: true, stopIfFail });
  } else if (options.stopAllResources) {
    assignTo(resource, undefined, { force: true, stopIfFail });
  } else {
    assignBestNode(state, resource, prefer, stopIfFail);
  }
  recordUtilization(state, resource);
  resource.assigning = false;
  if (resource.isRemoteConnection) connectionAssigned(state, resource);
  return resource.assignedTo;
}

function applyColocations(state: ClusterState, assign: Assign, resource: ResourceInstance): void {
  const own = colocationsOf(resource);
  const others = colocationsWith(resource);
  if (own.length === 0 && others.length === 0) return;
  for (const mandatory of [true, false]) {
    for (const colocation of own) {
      if (isMandatory(colocation) === mandatory) applyAsDependent(state, assign, colocation, resource);
    }
    const dependents = others.filter((colocation) => isMandatory(colocation) === mandatory);
    if (mandatory) addMandatoryScores(state, dependents, resource);
    else for (const colocation of dependents) addDependentScores(state, colocation, resource);
  }
}

function isMandatory(colocation: Colocation): boolean {
  return Math.abs(colocation.score) >= INFINITY_SCORE;
}

/**
 * Applies a colocation to its dependent, assigning the primary first. An optional anti-colocation, or one for the
 * promoted role, is reverted if it leaves no available node.
 */
function applyAsDependent(
  state: ClusterState,
  assign: Assign,
  colocation: Colocation,
  resource: ResourceInstance,
): void {
  const { primary, score } = colocation;
  const revertible = colocation.dependentRole >= Role.promoted || (score < 0 && score > -INFINITY_SCORE);
  const saved = revertible ? resource.allowed.copy() : undefined;
  // Pacemaker lets two anti-colocated resources alternate on the last node; Holdfast places the active one first.
  if (!primary.assigned && (state.pacemakerCompatible || !wouldBeDisplaced(colocation)))
    assign(state, primary, undefined, true);
  applyColocation(state, resource, primary, colocation);
  if (saved !== undefined && !anyAvailable(state, resource.allowed)) resource.allowed.assign(saved);
}

/** Returns whether two resources are mutually anti-colocated and only the dependent is active. */
function wouldBeDisplaced({ dependent, primary, score }: Colocation): boolean {
  if (score >= 0 || dependent.runningOn.length === 0 || primary.runningOn.length > 0) return false;
  return primary.colocations.some((each) => each.primary === dependent && each.score < 0);
}

/**
 * Assigns a resource to its best node: highest score, then readiness, then most free capacity (with the `balanced`
 * strategy), then fewest assigned resources, then the current node, then by name. The current node wins any tie at a
 * score above 0.
 */
function assignBestNode(
  state: ClusterState,
  resource: ResourceInstance,
  preferred: NodeInstance | undefined,
  stopIfFail: boolean,
): void {
  const maxFree = banInsufficientCapacity(state, resource);
  const best = bestNode(state, resource);
  const prefer = preferred ?? (compareReadiness(resource, maxFree, best) > 0 ? undefined : maxFree);
  const { allowed } = resource;
  let chosen: NodeInstance | undefined;
  if (prefer !== undefined && best !== undefined && allowed.has(prefer.index)) {
    const score = allowed.score(prefer.index);
    if (score >= allowed.score(best.index) && score >= 0 && isAvailable(prefer)) chosen = prefer;
  }
  if (chosen === undefined && best !== undefined) chosen = keepIfEqual(resource, best);
  if (resource.pin === undefined) assignTo(resource, chosen, { force: false, stopIfFail });
  else assignPinned(resource, resource.pin.node, chosen);
}

/** Leaves an instance on its node, and marks it if it would have gone. A clone may offer a better node to another. */
function assignPinned(resource: ResourceInstance, node: NodeInstance, best: NodeInstance | undefined): void {
  const isAllowed = isAvailable(node) && resource.allowed.score(node.index) >= 0;
  if (!isAllowed || (best !== node && !resource.top(true).isCollective)) resource.isKept = true;
  assignTo(resource, node, { force: !isAllowed, stopIfFail: false });
}

function keepIfEqual(resource: ResourceInstance, best: NodeInstance): NodeInstance {
  const { allowed, parent } = resource;
  const score = allowed.score(best.index);
  const uniqueInstance = parent?.isClone === true && parent.unique;
  if (uniqueInstance || score <= 0 || !isAvailable(best)) return best;
  const running = currentNode(resource);
  if (running === undefined || !isAvailable(running) || effectiveBaseScore(running) < 0) return best;
  if (!allowed.has(running.index)) return best;
  return allowed.score(running.index) === score ? running : best;
}

/** Returns the best allowed node. Nodes are sorted only for `balanced`, whose comparison is intransitive. */
function bestNode(state: ClusterState, resource: ResourceInstance): NodeInstance | undefined {
  const active = currentNode(resource);
  if (state.options.placementStrategy === 'balanced') return sortedNodes(state, resource, active)[0];
  let best: NodeInstance | undefined;
  for (const node of state.nodes) {
    if (!resource.allowed.has(node.index)) continue;
    if (best === undefined || compareNodes(state, resource, active, node, best) < 0) best = node;
  }
  return best;
}

/** Marks a remote node as online if its connection is assigned, and as shutting down otherwise. */
function connectionAssigned(state: ClusterState, connection: ResourceInstance): void {
  const node = state.nodesByName.get(connection.id);
  if (node === undefined) return;
  if (connection.assignedTo !== undefined && connection.nextRole !== Role.stopped) {
    // A failed connection that was removed from the configuration is not re-established.
    if (!connection.removed || node.unseen || node.status !== undefined) node.online = true;
    // Fencing is not needed if the connection can be re-established.
    if (node.unseen) node.unclean = false;
  } else {
    node.shutdown = true;
  }
}
