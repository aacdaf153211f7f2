import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';

/** Returns the instances of a clone, or the containers of a bundle. */
export function instancesOf(collective: ResourceInstance): readonly ResourceInstance[] {
  if (!collective.isBundle) return collective.children;
  const containers: ResourceInstance[] = [];
  for (const replica of collective.bundle?.replicas ?? []) {
    if (replica.container !== undefined) containers.push(replica.container);
  }
  return containers;
}

/** Returns the primitive that determines an instance's node: for a group, the first assigned member. */
export function firstAssignedPrimitive(instance: ResourceInstance): ResourceInstance | undefined {
  if (instance.isPrimitive) return instance.assignedTo === undefined ? undefined : instance;
  for (const child of instance.children) {
    const part = firstAssignedPrimitive(child);
    if (part !== undefined) return part;
  }
  return undefined;
}

export function locationOf(instance: ResourceInstance): NodeInstance | undefined {
  return firstAssignedPrimitive(instance)?.assignedTo;
}

/** Returns an instance's node, or undefined if its members are on different nodes without `collocated=false`. */
export function homeOf(instance: ResourceInstance): NodeInstance | undefined {
  const node = locationOf(instance);
  if (instance.hasSingleNode && !instance.isCollocated) return node;
  return instance.children.every(({ assignedTo }) => (assignedTo ?? node) === node) ? node : undefined;
}

/** Returns whether an instance or any of its members is blocked, so that nothing should depend on it. */
export function isBlocked(instance: ResourceInstance): boolean {
  return instance.blocked || instance.children.some(isBlocked);
}

/** Returns whether an instance or any of its members has failed. */
export function hasFailed(instance: ResourceInstance): boolean {
  return instance.failed || instance.children.some(hasFailed);
}

/** Returns an instance's next role. For a group, this is the highest next role among its members. */
export function nextRoleOf(instance: ResourceInstance): Role {
  if (instance.isPrimitive) return instance.nextRole;
  let role: Role = Role.unknown;
  for (const child of instance.children) {
    const next = nextRoleOf(child);
    if (next > role) role = next;
  }
  return role;
}

/** Returns an instance's current role. For a group, this is the highest role among its members. */
export function currentRoleOf(instance: ResourceInstance): Role {
  if (instance.isPrimitive) return instance.role;
  let role: Role = Role.unknown;
  for (const child of instance.children) {
    const current = currentRoleOf(child);
    if (current > role) role = current;
  }
  return role;
}
