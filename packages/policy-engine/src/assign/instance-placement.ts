import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';

/** Instances of a clone, or the containers of a bundle. */
export function instancesOf(collective: ResourceInstance): readonly ResourceInstance[] {
  if (!collective.isBundle) return collective.children;
  const containers: ResourceInstance[] = [];
  for (const replica of collective.bundle?.replicas ?? []) {
    if (replica.container !== undefined) containers.push(replica.container);
  }
  return containers;
}

/** The part of an instance that tells where it is: of a group the first member that was given a node. */
export function placedPart(instance: ResourceInstance): ResourceInstance | undefined {
  if (instance.isPrimitive) return instance.assignedTo === undefined ? undefined : instance;
  for (const child of instance.children) {
    const part = placedPart(child);
    if (part !== undefined) return part;
  }
  return undefined;
}

/** The node an instance was given. */
export function locationOf(instance: ResourceInstance): NodeInstance | undefined {
  return placedPart(instance)?.assignedTo;
}

/** The one node an instance was given: none if a member is elsewhere, unless each has a place of its own. */
export function homeOf(instance: ResourceInstance): NodeInstance | undefined {
  const node = locationOf(instance);
  if (instance.hasPlace && !instance.isCollocated) return node;
  return instance.children.every(({ assignedTo }) => (assignedTo ?? node) === node) ? node : undefined;
}

/** Blocked, or a group with a blocked member: nothing should rely on it. */
export function isBlocked(instance: ResourceInstance): boolean {
  return instance.blocked || instance.children.some(isBlocked);
}

/** The instance or any part of it failed. */
export function hasFailed(instance: ResourceInstance): boolean {
  return instance.failed || instance.children.some(hasFailed);
}

/** The role an instance will have: of a group the highest of its members. */
export function nextRoleOf(instance: ResourceInstance): Role {
  if (instance.isPrimitive) return instance.nextRole;
  let role: Role = Role.unknown;
  for (const child of instance.children) {
    const next = nextRoleOf(child);
    if (next > role) role = next;
  }
  return role;
}

/** The role an instance has now. */
export function currentRoleOf(instance: ResourceInstance): Role {
  if (instance.isPrimitive) return instance.role;
  let role: Role = Role.unknown;
  for (const child of instance.children) {
    const current = currentRoleOf(child);
    if (current > role) role = current;
  }
  return role;
}
