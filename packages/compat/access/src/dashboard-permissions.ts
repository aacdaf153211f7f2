import type { Configuration } from '@holdfast/model';
import { PAGE_ROLES, type PageVisitor } from '@holdfast/protocol';
import type { RestrictedUser } from './access-query.ts';
import { type Permission, permissionsOf, permissionsOfRoles } from './access-rules.ts';

const READ_ALL: Permission = { id: PAGE_ROLES.viewer, kind: 'read', xpath: '/cib' };

/**
 * Returns the permissions of a dashboard user with a token, regardless of `enable-acl`. They come from the token's
 * roles or, if it has no roles, from the `acl_target` with the token's name. Undefined means unrestricted.
 */
export function restrictDashboardUser(
  configuration: Configuration | undefined,
  { name, roles }: PageVisitor,
): RestrictedUser | undefined {
  if (roles.includes(PAGE_ROLES.operator)) return undefined;
  const own = roles.includes(PAGE_ROLES.viewer) ? [READ_ALL] : [];
  if (configuration === undefined) return { user: name, permissions: own };
  const given =
    roles.length > 0
      ? permissionsOfRoles(
          configuration,
          roles.filter((role) => role !== PAGE_ROLES.viewer),
        )
      : permissionsOf(configuration, { user: name, groups: [] });
  return { user: name, permissions: [...own, ...given] };
}
