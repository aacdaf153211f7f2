import type { ResourceInstance } from '../state/resource-instance.ts';
import type { Role } from '../state/role.ts';

export function setNextRole(resource: ResourceInstance, role: Role, reason: string): void {
  resource.nextRole = role;
  resource.nextRoleReason = reason;
}
