import type { ResourceInstance } from '../state/resource-instance.ts';
import type { Role } from '../state/role.ts';

/** Sets a resource's next role and records the reason. */
export function setNextRole(resource: ResourceInstance, role: Role, reason: string): void {
  resource.nextRole = role;
  resource.nextRoleReason = reason;
}
