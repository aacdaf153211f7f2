import { INFINITY_SCORE } from '@holdfast/model';
import type { Colocation } from '../state/constraints.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { compareByDependent, compareByPrimary } from '../steps/add-colocation.ts';

/*
 * Collects the colocations that affect a resource. Those of a clone or bundle affect each instance. A dependent group
 * passes its colocations to its first member, which the others follow. A primary group passes them to its last member,
 * because the group is active only when that member is. Likewise, in a collocated group the first member takes on the
 * configured colocations in which later members are dependents, and the last member those in which earlier members are
 * primaries. An unmanaged member may be on any node, so each member after it also gets the group's mandatory
 * colocations.
 */

/** Returns the colocations in which the resource or one of its ancestors is the dependent. */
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
        const required = parent.colocations.filter(isMandatoryPositive);
        if (required.length > 0 && followsUnmanaged(parent, child)) list.push(...required);
        return;
      }
      if (parent.isCollocated) addLaterMembers(parent, child, list);
    }
    if (parent.isBundle && !inheritsBundleConstraints(parent, child, resource)) return;
    list.push(...inheritedColocations(parent, parent.colocations, resource.colocations));
    child = parent;
  }
}

/** Returns the colocations that a child inherits from its parent. */
function inheritedColocations(
  { pacemakerCompatible }: ResourceInstance,
  ofParent: readonly Colocation[],
  ofChild: readonly Colocation[],
): readonly Colocation[] {
  const [first] = ofParent;
  // If the child has colocations of its own, Pacemaker repeats the parent's first one instead of using each.
  return !pacemakerCompatible || ofChild.length === 0 || first === undefined
    ? ofParent
    : ofParent.map(() => first);
}

function followsUnmanaged({ children }: ResourceInstance, member: ResourceInstance): boolean {
  const at = children.indexOf(member);
  return children.some(({ managed }, index) => index < at && !managed);
}

function isMandatoryPositive({ score }: Colocation): boolean {
  return score >= INFINITY_SCORE;
}

/** Adds the colocations of a group's later members to the first member, whose placement those members follow. */
function addLaterMembers(group: ResourceInstance, first: ResourceInstance, list: Colocation[]): void {
  for (const member of group.children) {
    if (member === first) continue;
    for (const colocation of member.colocations) {
      if (!colocation.internal) list.push(colocation);
    }
  }
}

/**
 * Returns the colocations in which the resource or an ancestor is the primary and the dependent has influence.
 *
 * @param counts filter that replaces the influence check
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
    if (parent.isBundle && !inheritsBundleConstraints(parent, child, resource)) break;
    for (const colocation of inheritedColocations(
      parent,
      parent.colocatedWithThis,
      resource.colocatedWithThis,
    )) {
      if (!counts(colocation, resource)) continue;
      list.push(colocation);
      added = true;
    }
    child = parent;
  }
  return added ? list.sort(compareByDependent) : list;
}

/** Returns whether a bundle's constraints apply to a child: always to containers, otherwise only to role choices. */
function inheritsBundleConstraints(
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
 * Returns whether the dependent's preferences may affect the primary: if `influence` is true or the primary is
 * inactive. A healthy active container is never moved because of its connection. A dependent that cannot be acted
 * on has no choice, and therefore no preferences.
 */
export function hasInfluence(
  colocation: Colocation,
  primary: ResourceInstance = colocation.primary,
): boolean {
  const { dependent } = colocation;
  if ((dependent.isLost || dependent.obstacle !== undefined) && !dependent.isCollective) return false;
  if (dependent.isGroup && dependent.children.some(({ obstacle }) => obstacle !== undefined)) return false;
  if (dependent.drawsInVain) return false;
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
