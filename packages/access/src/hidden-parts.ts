import type { XmlOutput } from '@holdfast/formats';
import type { AccessNode } from './access-node.ts';
import type { EffectivePermissions } from './effective-permissions.ts';

/**
 * Restores the parts of a rewritten element that its author cannot see. Otherwise, a user who may not read a resource's
 * password would delete it with every change to that resource.
 */
export function withHiddenParts(
  rights: EffectivePermissions,
  real: AccessNode,
  wanted: XmlOutput,
): XmlOutput {
  const given = Object.entries(wanted.attributes).filter(
    (each) => each[1] !== undefined && each[1] !== 'hidden',
  );
  const attributes = rights.mayRead(real)
    ? wanted.attributes
    : { ...Object.fromEntries(real.values), ...Object.fromEntries(given) };
  const known = new Map(real.childNodes.map((child) => [keyOf(child.nodeName, child.id), child]));
  const children = wanted.children.map((child) => {
    const same = known.get(keyOf(child.name, child.attributes.id));
    return same ? withHiddenParts(rights, same, child) : child;
  });
  const written = new Set(wanted.children.map((child) => keyOf(child.name, child.attributes.id)));
  for (const [at, child] of real.childNodes.entries()) {
    if (rights.visible(child) !== undefined || written.has(keyOf(child.nodeName, child.id))) continue;
    const before = real.childNodes[at - 1];
    const place = children.findIndex(
      (each) => before && keyOf(each.name, each.attributes.id) === keyOf(before.nodeName, before.id),
    );
    children.splice(before ? (place < 0 ? children.length : place + 1) : 0, 0, outputOf(child));
  }
  return { ...wanted, attributes, children };
}

/** Returns whether the user may read the element and all its descendants. */
export function isFullyReadable(rights: EffectivePermissions, node: AccessNode): boolean {
  return rights.mayRead(node) && node.childNodes.every((child) => isFullyReadable(rights, child));
}

function outputOf(node: AccessNode): XmlOutput {
  const children = node.childNodes.map(outputOf);
  return { name: node.nodeName, attributes: Object.fromEntries(node.values), children };
}

function keyOf(name: string, id: unknown): string {
  return `${name} ${id ?? ''}`;
}
