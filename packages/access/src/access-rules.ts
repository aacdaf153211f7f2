import type { Configuration, RawElement } from '@holdfast/model';

/** One `acl_permission` as it applies to one user. */
export interface Permission {
  readonly id: string;
  readonly kind: 'read' | 'write' | 'deny';
  /** Path of what it is about, however that was written. */
  readonly xpath: string;
}

/** Asker: the user's name, and the groups that list it. */
export interface Identity {
  readonly user: string;
  readonly groups: readonly string[];
}

/** Users whom no rule binds, besides the owner of the daemon. */
export const FREE_USERS: readonly string[] = ['root', 'hacluster'];

/** The permissions of a user's own roles, then of those of its groups, in the order of the document. */
export function permissionsOf(configuration: Configuration, { user, groups }: Identity): Permission[] {
  const targets = configuration.acls.filter((each) => {
    const name = each.attributes.name ?? each.attributes.id ?? '';
    return each.name === 'acl_group' ? groups.includes(name) : each.name === 'acl_target' && name === user;
  });
  const roles = targets.flatMap((target) => target.children.map(({ attributes }) => attributes.id ?? ''));
  return permissionsOfRoles(configuration, roles);
}

/** The permissions of some roles, in their order; a role that is not configured gives none. */
export function permissionsOfRoles(configuration: Configuration, roles: readonly string[]): Permission[] {
  const known = new Map(
    configuration.acls.filter(({ name }) => name === 'acl_role').map((role) => [role.attributes.id, role]),
  );
  return roles.flatMap((role) => (known.get(role)?.children ?? []).flatMap(readPermission));
}

/** Empty for what says not what it is about. */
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
