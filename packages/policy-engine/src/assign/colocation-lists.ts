import { INFINITY_SCORE } from '@holdfast/model';
import type { Colocation } from '../state/constraints.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { compareByDependent, compareByPrimary } from '../steps/add-colocation.ts';

/*
 * Colocations that matter for a resource. Those of a clone or bundle matter for each instance. Those of a
 * group matter for its first member when the group is the dependent (the others follow that one), and
 * for its last member when the group is the primary (it is up only when its last member is). In the same way the
 * first member looks after what later members are placed with, and the last one after what is placed with earlier
 * members, as far as the configuration says so and the group is collocated. A member that is not managed may be
 * anywhere: what the group must be with then matters for each of those after it.
 */

/** Colocations in which this resource, or what it is part of, is the dependent. */
export function colocationsOf(resource: ResourceInstance): readonly Colocation[] {
  if (resource.parent === undefined) return resource.colocations;
  const list = [...resource.colocations];
  addParents(resource, list);
  return list.length > resource.colocations.length ? list.sort(compareByPrimary) : list;
}

function addParents(resource: ResourceInstance, list: Colocation[]): void {
  let child = resource;
  for (let parent = resource.parent; parent !== undefined; parent = parent.parent) {
    if (parent.isGroup) {
      if (parent.children[0] !== child) {
        const required = parent.colocations.filter(isRequirement);
        if (required.length > 0 && followsUnmanaged(parent, child)) list.push(...required);
        return;
      }
      if (parent.isCollocated) addLaterMembers(parent, child, list);
    }
    if (parent.isBundle && !hasConstraintsOf(parent, child, resource)) return;
    list.push(...heard(parent, parent.colocations, resource.colocations));
    child = parent;
  }
}

/** The colocations of a whole that count for a part of it. */
function heard(
  { pacemakerCompatible }: ResourceInstance,
  ofWhole: readonly Colocation[],
  ofPart: readonly Colocation[],
): readonly Colocation[] {
  const [first] = ofWhole;
  // If the part has colocations of its own, Pacemaker repeats the parent's first one instead of using each.
  return !pacemakerCompatible || ofPart.length === 0 || first === undefined
    ? ofWhole
    : ofWhole.map(() => first);
}

function followsUnmanaged({ children }: ResourceInstance, member: ResourceInstance): boolean {
  const at = children.indexOf(member);
  return children.some(({ managed }, index) => index < at && !managed);
}

function isRequirement({ score }: Colocation): boolean {
  return score >= INFINITY_SCORE;
}

/**
 * Adds the colocations of a group's later members: where they belong, the first one belongs, too, as they follow it.
 */
function addLaterMembers(group: ResourceInstance, first: ResourceInstance, list: Colocation[]): void {
  for (const member of group.children) {
    if (member === first) continue;
    for (const colocation of member.colocations) {
      if (!colocation.internal) list.push(colocation);
    }
  }
}

/**
 * Colocations in which this resource, or what it is part of, is the primary and influenced by the dependent.
 *
 * @param counts instead of the influence: which of them count
 */
export function colocationsWith(
  resource: ResourceInstance,
  counts: (colocation: Colocation, primary: ResourceInstance) => boolean = hasInfluence,
): readonly Colocation[] {
  const list = resource.colocatedWithThis.filter((colocation) => counts(colocation, resource));
  let child = resource;
  let added = false;
  for (let parent = resource.parent; parent !== undefined; parent = parent.parent) {
    if (parent.isGroup) {
      if (parent.children.at(-1) !== child) break;
      for (const member of parent.isCollocated ? parent.children : []) {
        if (member === child) continue;
        for (const colocation of member.colocatedWithThis) {
          if (colocation.internal || !counts(colocation, resource)) continue;
          list.push(colocation);
          added = true;
        }
      }
    }
    if (parent.isBundle && !hasConstraintsOf(parent, child, resource)) break;
    for (const colocation of heard(parent, parent.colocatedWithThis, resource.colocatedWithThis)) {
      if (!counts(colocation, resource)) continue;
      list.push(colocation);
      added = true;
    }
    child = parent;
  }
  return added ? list.sort(compareByDependent) : list;
}

/**
 * Constraints of a bundle are about where its containers are. Once those have their nodes and the roles of what
 * is inside are being chosen, they are about those roles.
 */
function hasConstraintsOf(
  bundle: ResourceInstance,
  child: ResourceInstance,
  resource: ResourceInstance,
): boolean {
  const clone = bundle.bundle?.child;
  if (child !== clone) return bundle.bundle?.replicas.some(({ container }) => container === child) ?? false;
  if (!clone.promotable) return false;
  return resource === clone ? clone.clone?.choosingRoles === true : resource.assigned;
}

/**
 * True if a dependent's preferences may move the primary: if `influence` says so, or the primary is not yet active. A
 * clean active container is not moved because of the connection to it.
 */
export function hasInfluence(
  colocation: Colocation,
  primary: ResourceInstance = colocation.primary,
): boolean {
  const { dependent } = colocation;
  if (
    dependent.allowRemoteRemotes &&
    dependent.isRemoteConnection &&
    !primary.failed &&
    primary.runningOn.length === 1
  ) {
    return false;
  }
  return colocation.influence || primary.runningOn.length === 0;
}
