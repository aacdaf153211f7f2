import type { RawElement } from '@holdfast/model';
import type { Statement } from '../crm-syntax/statement.ts';

/** The CIB element name for each resource statement kind other than `primitive`. */
const ELEMENTS: Partial<Record<Statement['kind'], string>> = {
  group: 'group',
  clone: 'clone',
  bundle: 'bundle',
  template: 'template',
};

/**
 * Corrects the element name in a role's XPaths. ACL shortcuts such as `meta:web` expand to `//primitive`, which would
 * match nothing if the id belongs to a group, clone, bundle or template.
 */
export function resolveAclXpaths(role: RawElement, find: (id: string) => Statement | undefined): RawElement {
  const named = (xpath: string): string =>
    xpath.replace(/^\/\/primitive\[@id='([^']+)'\](?=\/)/, (written, id: string) => {
      const element = ELEMENTS[find(id)?.kind ?? 'primitive'];
      return element === undefined ? written : written.replace('primitive', element);
    });
  const children = role.children.map((each) => {
    const { xpath } = each.attributes;
    return xpath === undefined ? each : { ...each, attributes: { ...each.attributes, xpath: named(xpath) } };
  });
  return { ...role, children };
}
