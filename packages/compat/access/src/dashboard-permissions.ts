import type { Configuration } from '@holdfast/model';
import { DASHBOARD_ROLES, type DashboardVisitor } from '@holdfast/protocol';
import type { RestrictedUser } from './access-query.ts';
import { type Permission, permissionsOf, permissionsOfRoles } from './access-rules.ts';

const READ_ALL: Permission = { id: DASHBOARD_ROLES.viewer, kind: 'read', xpath: '/cib' };

/**
 * Returns the permissions of a dashboard user with a token, regardless of `enable-acl`. They come from the token's
 * roles or, if it has no roles, from the `acl_target` with the token's name. Undefined means unrestricted.
 */
export function restrictDashboardUser(
  configuration: Configuration | undefined,
  { name, roles }: DashboardVisitor,
): RestrictedUser | undefined {
  if (roles.includes(DASHBOARD_ROLES.operator)) return undefined;
  const own = roles.includes(DASHBOARD_ROLES.viewer) ? [READ_ALL] : [];
  if (configuration === undefined) return { user: name, permissions: own };
  const given =
    roles.length > 0
      ? permissionsOfRoles(
          configuration,
          roles.filter((role) => role !== DASHBOARD_ROLES.viewer),
        )
      : permissionsOf(configuration, { user: name, groups: [] });
  return { user: name, permissions: [...own, ...given] };
}
