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
  const attributes = rights.mayRead(real) ? wanted.attributes : Object.fromEntries(real.values);
  const known = childrenByKey(real);
  const children = wanted.children.map((child) => {
    const same = known.get(keyOf(child));
    return same ? withHiddenParts(rights, same, child) : child;
  });
  const written = new Set(wanted.children.map(keyOf));
  for (const [at, child] of real.childNodes.entries()) {
    if (rights.visible(child) !== undefined || written.has(keyOfNode(child))) continue;
    const before = real.childNodes[at - 1];
    const place = children.findIndex((each) => before && keyOf(each) === keyOfNode(before));
    children.splice(before ? (place < 0 ? children.length : place + 1) : 0, 0, outputOf(child));
  }
  return { ...wanted, attributes, children };
}

/**
 * Returns the first hidden element for which a rewritten element states values. Such a change is refused whatever the
 * values are: if only different ones were, the user could test guesses of a password.
 */
export function statedHiddenPart(
  rights: EffectivePermissions,
  real: AccessNode,
  wanted: XmlOutput,
): AccessNode | undefined {
  if (!rights.mayRead(real) && (rights.visible(real) === undefined || !isPlaceholder(wanted))) return real;
  const known = childrenByKey(real);
  for (const child of wanted.children) {
    const same = known.get(keyOf(child));
    const stated = same && statedHiddenPart(rights, same, child);
    if (stated) return stated;
  }
  return undefined;
}

/** Returns true for an element that was reduced to its id. The parser fills in required attributes, as a node's name. */
function isPlaceholder({ attributes }: XmlOutput): boolean {
  return Object.values(attributes).every((value) => [undefined, '', 'hidden', attributes.id].includes(value));
}

/** Returns whether the user may read the element and all its descendants. */
export function isFullyReadable(rights: EffectivePermissions, node: AccessNode): boolean {
  return rights.mayRead(node) && node.childNodes.every((child) => isFullyReadable(rights, child));
}

function outputOf(node: AccessNode): XmlOutput {
  const children = node.childNodes.map(outputOf);
  return { name: node.nodeName, attributes: Object.fromEntries(node.values), children };
}

function childrenByKey({ childNodes }: AccessNode): Map<string, AccessNode> {
  return new Map(childNodes.map((child) => [keyOfNode(child), child]));
}

function keyOf({ name, attributes }: XmlOutput): string {
  return `${name} ${attributes.id ?? attributes['id-ref'] ?? ''}`;
}

function keyOfNode({ nodeName, id, values }: AccessNode): string {
  return `${nodeName} ${id ?? values.get('id-ref') ?? ''}`;
}
