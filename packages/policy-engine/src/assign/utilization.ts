import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { CAPACITY_SOURCE } from '../state/score-journal.ts';
import { isAvailable } from '../steps/node-available.ts';
import { colocationsOf, colocationsWith } from './colocation-lists.ts';
import { instancesOf } from './instance-placement.ts';
import { inTableOrder } from './table-order.ts';

/*
 * Utilization: nodes have capacities, resources needs, both by free names. Placement strategies: `default`
 * ignores them; `utilization` only counts what fits; `minimal` likewise and fills few nodes; `balanced` also
 * prefers the node with more free capacity.
 */

/**
 * Most resources that must be on one node and count together for its capacity. No real configuration comes near;
 * without a bound, long chains of colocations take the square of their length.
 */
const MAX_TOGETHER = 1000;

/** Capacities before anything is placed. */
export function resetCapacities(state: ClusterState): void {
  for (const node of state.nodes) {
    node.capacityLeft.clear();
    for (const [name, value] of node.utilization) node.capacityLeft.set(name, value);
  }
}

/** Takes what a resource needs, also what its node does not offer: what is not managed may be there anyway. */
export function consumeCapacity(node: NodeInstance, resource: ResourceInstance): void {
  for (const [name, need] of resource.utilization) {
    node.capacityLeft.set(name, (node.capacityLeft.get(name) ?? 0) - need);
  }
}

export function releaseCapacity(node: NodeInstance, resource: ResourceInstance): void {
  for (const [name, need] of resource.utilization) {
    node.capacityLeft.set(name, (node.capacityLeft.get(name) ?? 0) + need);
  }
}

/** Negative if `a` has more free capacity: the one that leads in more capacities wins. */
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

function fits(node: NodeInstance, needs: ReadonlyMap<string, number>): boolean {
  for (const [name, need] of needs) {
    if (need > (node.capacityLeft.get(name) ?? 0)) return false;
  }
  return true;
}

/**
 * Bans nodes without room for the resource and all that must be placed with it. If no node has room for all of
 * that, only the resource itself counts, and the node with most room is preferred: more of the rest may fit there.
 */
export function banInsufficientCapacity(
  state: ClusterState,
  resource: ResourceInstance,
): NodeInstance | undefined {
  if (state.options.placementStrategy === 'default') return undefined;
  const together = sumNeeds(state, mandatorySet(state, resource));
  if (together.size === 0) return undefined;
  const usable = state.nodes.filter(
    (node) =>
      resource.allowed.has(node.index) && resource.allowed.score(node.index) >= 0 && isAvailable(node),
  );
  // What waits for a node that has yet to come up is not turned away from there.
  if (usable.length === 0) return undefined;
  if (usable.some((node) => fits(node, together))) {
    banWhereTooBig(usable, resource, together);
    return undefined;
  }
  banWhereTooBig(usable, resource, sumNeeds(state, new Set([resource])));
  let mostFree: NodeInstance | undefined;
  for (const node of inTableOrder(usable)) {
    if (mostFree === undefined || compareCapacity(node, mostFree) < 0) mostFree = node;
  }
  return mostFree;
}

/** Not from nodes that are not up: what waits for a guest node is blocked, not forgotten. */
function banWhereTooBig(
  usable: readonly NodeInstance[],
  resource: ResourceInstance,
  needs: ReadonlyMap<string, number>,
): void {
  for (const node of usable) {
    if (!fits(node, needs)) resource.allowed.set(node.index, -INFINITY_SCORE, CAPACITY_SOURCE);
  }
}

/**
 * Sum of what a set of resources needs. Members count once, whether or not their group is in the set, too; so do
 * containers.
 */
function sumNeeds(
  { pacemakerCompatible }: ClusterState,
  resources: ReadonlySet<ResourceInstance>,
): Map<string, number> {
  const parts = new Set<ResourceInstance>();
  const again: ResourceInstance[] = [];
  for (const resource of resources) {
    if (resource.assigned) continue;
    const { size } = parts;
    addParts(resource, parts);
    const [first] = resource.isBundle ? instancesOf(resource) : [];
    // Pacemaker counts the first container a second time with its bundle.
    if (first?.assigned === false && parts.size === size && pacemakerCompatible) again.push(first);
  }
  const sum = new Map<string, number>();
  for (const part of [...parts, ...again]) {
    for (const [name, need] of part.utilization) sum.set(name, (sum.get(name) ?? 0) + need);
  }
  return sum;
}

/**
 * Adds the parts of a resource that come to the node of one that must be with it: one instance of a clone, one
 * container, unless one counts already.
 */
function addParts(resource: ResourceInstance, parts: Set<ResourceInstance>): void {
  if (resource.isPrimitive) {
    if (!resource.assigned) parts.add(resource);
  } else if (resource.isGroup) {
    // The others of a group whose members may be apart need not come along.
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

/**
 * Resources that must be on the same node, followed through mandatory colocations, the nearest first. What is placed
 * already needs no more room, but leads on to what else must be with it.
 */
function mandatorySet(state: ClusterState, resource: ResourceInstance): ReadonlySet<ResourceInstance> {
  const found = new Set([resource]);
  // A set is visited in the order of insertion, also what is added on the way.
  for (const each of found) {
    for (const other of mandatoryNeighbours(state, each)) {
      if (found.has(other)) continue;
      if (found.size >= MAX_TOGETHER) {
        warnOnce(
          state,
          `More than ${MAX_TOGETHER} resources must be on one node: not all of them count for its capacity`,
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
  for (const colocation of colocationsOf(resource)) if (claimsRoom(colocation)) yield colocation.primary;
  // Pacemaker also counts the utilization of dependents with `influence=false`.
  const dependents = state.pacemakerCompatible
    ? colocationsWith(resource, () => true)
    : colocationsWith(resource);
  for (const colocation of dependents) {
    // A resource that follows a clone has its own choice of instances.
    if (resource.isClone && !colocation.dependent.isClone) continue;
    if (claimsRoom(colocation)) yield colocation.dependent;
  }
}

/** True if both must be on one node whatever their roles: nobody knows yet who will have the one that is named. */
function claimsRoom({ score, dependentRole, primaryRole }: Colocation): boolean {
  return score >= INFINITY_SCORE && dependentRole === Role.unknown && primaryRole === Role.unknown;
}

function warnOnce({ warnings }: ClusterState, text: string): void {
  if (!warnings.includes(text)) warnings.push(text);
}
