import type { Configuration, RawElement } from '@holdfast/model';

/** One `acl_permission` as it applies to one user. */
export interface Permission {
  readonly id: string;
  readonly kind: 'read' | 'write' | 'deny';
  /** The XPath of the permission's target. References and object types are converted to XPath. */
  readonly xpath: string;
}

/** A user name and the groups that the user belongs to. */
export interface Identity {
  readonly user: string;
  readonly groups: readonly string[];
}

/** Users who are exempt from ACLs, in addition to the daemon's owner. */
export const ACL_EXEMPT_USERS: readonly string[] = ['root', 'hacluster'];

/** Returns the permissions of a user's roles and of their groups' roles, in document order. */
export function permissionsOf(configuration: Configuration, { user, groups }: Identity): Permission[] {
  const targets = configuration.acls.filter((each) => {
    const name = each.attributes.name ?? each.attributes.id ?? '';
    return each.name === 'acl_group' ? groups.includes(name) : each.name === 'acl_target' && name === user;
  });
  const roles = targets.flatMap((target) => target.children.map(({ attributes }) => attributes.id ?? ''));
  return permissionsOfRoles(configuration, roles);
}

/** Returns the permissions of the given roles, in order. An unknown role grants none. */
export function permissionsOfRoles(configuration: Configuration, roles: readonly string[]): Permission[] {
  const known = new Map(
    configuration.acls.filter(({ name }) => name === 'acl_role').map((role) => [role.attributes.id, role]),
  );
  return roles.flatMap((role) => (known.get(role)?.children ?? []).flatMap(readPermission));
}

/** Parses an `acl_permission`. Returns an empty list if it has no target or no valid kind. */
export function readPermission({ attributes }: RawElement): Permission[] {
  const { id = '', kind, reference } = attributes;
  const xpath =
    attributes.xpath ?? (reference === undefined ? xpathOfType(attributes) : `//*[@id='${reference}']`);
  if (xpath === undefined || (kind !== 'read' && kind !== 'write' && kind !== 'deny')) return [];
  return [{ id, kind, xpath }];
}

function xpathOfType(attributes: RawElement['attributes']): string | undefined {
  const type = attributes['object-type'];
  if (type === undefined) return undefined;
  return attributes.attribute === undefined ? `//${type}` : `//${type}[@${attributes.attribute}]`;
}
