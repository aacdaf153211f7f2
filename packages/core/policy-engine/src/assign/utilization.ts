import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { CAPACITY_SOURCE } from '../state/score-journal.ts';
import { isAvailable } from '../steps/node-available.ts';
import { colocationsOf, colocationsWith } from './colocation-lists.ts';
import { currentNode } from './current-node.ts';
import { inHashTableOrder } from './hash-table-order.ts';
import { instancesOf } from './instance-placement.ts';

/*
 * Utilization: nodes provide capacities and resources consume them, under arbitrary names. The `default` placement
 * strategy ignores them. `utilization` allows only nodes with enough free capacity, `minimal` also packs resources onto
 * few nodes, and `balanced` also prefers the node with the most free capacity.
 */

/** Limit on the colocated resources whose utilization is summed, since long chains would take quadratic time. */
const MAX_COLOCATED = 1000;

/** Resets every node's free capacity to what the instances that cannot move leave of it. */
export function resetCapacities(state: ClusterState): void {
  for (const node of state.nodes) {
    node.capacityLeft.clear();
    for (const [name, value] of node.utilization) node.capacityLeft.set(name, value);
  }
  for (const resource of state.allResources) {
    const node = reservedNode(resource);
    if (node !== undefined) addCapacity(node, resource, -1);
  }
}

/** Returns the node on which an obstacle keeps a primitive. It takes its capacity there whatever its priority. */
function reservedNode(resource: ResourceInstance): NodeInstance | undefined {
  return resource.isPrimitive && resource.obstacle !== undefined ? currentNode(resource) : resource.pin?.node;
}

/** Subtracts a resource's utilization, even if the node lacks it: an unmanaged resource may run anywhere. */
export function consumeCapacity(node: NodeInstance, resource: ResourceInstance): void {
  if (node !== reservedNode(resource)) addCapacity(node, resource, -1);
}

export function releaseCapacity(node: NodeInstance, resource: ResourceInstance): void {
  if (node !== reservedNode(resource)) addCapacity(node, resource, 1);
}

function addCapacity({ capacityLeft }: NodeInstance, resource: ResourceInstance, sign: 1 | -1): void {
  for (const [name, need] of resource.utilization) {
    capacityLeft.set(name, (capacityLeft.get(name) ?? 0) + sign * need);
  }
}

/** Returns a negative number if `a` has more free capacity than `b` in more of the named capacities. */
export function compareCapacity(a: NodeInstance, b: NodeInstance): number {
  let result = 0;
  const names = new Set([...a.capacityLeft.keys(), ...b.capacityLeft.keys()]);
  for (const name of names) {
    const left = a.capacityLeft.get(name) ?? 0;
    const right = b.capacityLeft.get(name) ?? 0;
    if (left < right) result++;
    else if (left > right) result--;
  }
  return result;
}

/** Returns whether a primitive, with its group, would not fit beside what has been assigned to another node. */
export function lacksCapacity(state: ClusterState, resource: ResourceInstance, node: NodeInstance): boolean {
  if (state.options.placementStrategy === 'default') return false;
  const { parent } = resource;
  const parts = parent?.isGroup && parent.isCollocated ? parent.children : [resource];
  return !fits(node, totalOf(parts.filter(({ assignedTo }) => assignedTo && assignedTo !== node)));
}

/** Returns whether no resource may lose its last node with room to its own dependents. */
export function protectsProviders({ avoidsNeedlessStops, options }: ClusterState): boolean {
  return avoidsNeedlessStops && options.placementStrategy !== 'default';
}

/** Returns whether what is not yet assigned of some resources fits on a node together. */
export function hasRoomFor(
  state: ClusterState,
  node: NodeInstance,
  resources: readonly ResourceInstance[],
): boolean {
  return fits(node, sumUtilization(state, new Set(resources)));
}

function fits(node: NodeInstance, needs: ReadonlyMap<string, number>): boolean {
  for (const [name, need] of needs) {
    if (need > (node.capacityLeft.get(name) ?? 0)) return false;
  }
  return true;
}

/**
 * Bans nodes that lack capacity for a resource plus all resources that must be colocated with it. If no node fits them
 * all, only the resource itself counts, and the node with the most free capacity is returned as the preferred one,
 * because more of the others may fit there.
 */
export function banInsufficientCapacity(
  state: ClusterState,
  resource: ResourceInstance,
): NodeInstance | undefined {
  if (state.options.placementStrategy === 'default') return undefined;
  const together = sumUtilization(state, mandatorySet(state, resource));
  if (together.size === 0) return undefined;
  const usable = state.nodes.filter(
    (node) =>
      resource.allowed.has(node.index) && resource.allowed.score(node.index) >= 0 && isAvailable(node),
  );
  // Do not ban a resource that is waiting for a node that has yet to come up.
  if (usable.length === 0) return undefined;
  if (usable.some((node) => fits(node, together))) {
    banWhereTooBig(usable, resource, together);
    return undefined;
  }
  banWhereTooBig(usable, resource, sumUtilization(state, new Set([resource])));
  let maxFree: NodeInstance | undefined;
  for (const node of inHashTableOrder(usable)) {
    if (maxFree === undefined || compareCapacity(node, maxFree) < 0) maxFree = node;
  }
  return maxFree;
}

/** Bans only usable nodes, so that a start waiting for a guest node shows as blocked instead of being dropped. */
function banWhereTooBig(
  usable: readonly NodeInstance[],
  resource: ResourceInstance,
  needs: ReadonlyMap<string, number>,
): void {
  for (const node of usable) {
    if (!fits(node, needs)) resource.allowed.set(node.index, -INFINITY_SCORE, CAPACITY_SOURCE);
  }
}

/** Sums the utilization of resources. A member or container counts once, even if its parent is in the set too. */
function sumUtilization(
  { pacemakerCompatible }: ClusterState,
  resources: ReadonlySet<ResourceInstance>,
): Map<string, number> {
  const parts = new Set<ResourceInstance>();
  const countedTwice: ResourceInstance[] = [];
  for (const resource of resources) {
    if (resource.assigned) continue;
    const { size } = parts;
    addParts(resource, parts);
    const [first] = resource.isBundle ? instancesOf(resource) : [];
    // Pacemaker counts the first container a second time with its bundle.
    if (first?.assigned === false && parts.size === size && pacemakerCompatible) countedTwice.push(first);
  }
  return totalOf([...parts, ...countedTwice]);
}

function totalOf(parts: readonly ResourceInstance[]): Map<string, number> {
  const sum = new Map<string, number>();
  for (const part of parts) {
    for (const [name, need] of part.utilization) sum.set(name, (sum.get(name) ?? 0) + need);
  }
  return sum;
}

/** Adds the primitives that would share a node with a colocated resource: of a clone or bundle, one instance. */
function addParts(resource: ResourceInstance, parts: Set<ResourceInstance>): void {
  if (resource.isPrimitive) {
    if (!resource.assigned && reservedNode(resource) === undefined) parts.add(resource);
  } else if (resource.isGroup) {
    // With `collocated=false`, only the first member of a group has to be on the same node.
    const { children, isCollocated } = resource;
    for (const member of isCollocated ? children : children.slice(0, 1)) addParts(member, parts);
  } else {
    const instances = instancesOf(resource);
    const [first] = instances;
    if (first !== undefined && !instances.some((instance) => isIn(parts, instance))) addParts(first, parts);
  }
}

function isIn(parts: ReadonlySet<ResourceInstance>, instance: ResourceInstance): boolean {
  return parts.has(instance) || instance.children.some((member) => parts.has(member));
}

/** Returns all resources linked to this one by mandatory colocations, nearest first, even through assigned ones. */
export function mandatorySet(state: ClusterState, resource: ResourceInstance): ReadonlySet<ResourceInstance> {
  const found = new Set([resource]);
  // Iterating over a `Set` also visits entries added during the loop, so this is a breadth-first search.
  for (const each of found) {
    for (const other of mandatoryNeighbours(state, each)) {
      if (found.has(other)) continue;
      if (found.size >= MAX_COLOCATED) {
        warnOnce(
          state,
          `More than ${MAX_COLOCATED} resources are colocated: some are not counted in node utilization`,
        );
        return found;
      }
      found.add(other);
    }
  }
  return found;
}

function* mandatoryNeighbours(
  state: ClusterState,
  resource: ResourceInstance,
): Generator<ResourceInstance, undefined> {
  if (resource.isGroup && resource.isCollocated) yield* resource.children;
  for (const colocation of colocationsOf(resource))
    if (requiresSameNode(colocation)) yield colocation.primary;
  // Pacemaker also counts the utilization of dependents with `influence=false`.
  const dependents = state.pacemakerCompatible
    ? colocationsWith(resource, () => true)
    : colocationsWith(resource);
  for (const colocation of dependents) {
    // A dependent of a clone can choose among the instances, so it need not fit on this node.
    if (resource.isClone && !colocation.dependent.isClone) continue;
    if (requiresSameNode(colocation)) yield colocation.dependent;
  }
}

/** Returns whether a colocation is mandatory and names no role. Roles are not chosen yet at this stage. */
function requiresSameNode({ score, dependentRole, primaryRole }: Colocation): boolean {
  return score >= INFINITY_SCORE && dependentRole === Role.unknown && primaryRole === Role.unknown;
}

function warnOnce({ warnings }: ClusterState, text: string): void {
  if (!warnings.includes(text)) warnings.push(text);
}
