import type { XmlOutput } from '@holdfast/formats';
import { HIDDEN_VALUE } from '@holdfast/model';
import { type AccessNode, elementsIn } from './access-node.ts';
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
  const isKept = !rights.mayRead(real) || isMaskedCopy(rights, real, wanted);
  const attributes = isKept ? Object.fromEntries(real.values) : wanted.attributes;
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
  if (rights.mayRead(real) && rights.isMasked(real) && !isMaskedCopy(rights, real, wanted)) return real;
  const known = childrenByKey(real);
  for (const child of wanted.children) {
    const same = known.get(keyOf(child));
    const stated = same && statedHiddenPart(rights, same, child);
    if (stated) return stated;
  }
  return undefined;
}

/** Returns true for an element that is stated as a reader sees it. Without metadata, that is a bare placeholder. */
function isMaskedCopy(rights: EffectivePermissions, real: AccessNode, { attributes }: XmlOutput): boolean {
  const shown = rights.harmlessAttributes(real);
  const names = Object.keys({ ...shown, ...attributes });
  return names.every((name) => attributes[name] === shown[name] || attributes[name] === HIDDEN_VALUE);
}

/** Returns true for an element that was reduced to its id. The parser fills in required attributes, as a node's name. */
function isPlaceholder({ attributes }: XmlOutput): boolean {
  return Object.values(attributes).every((value) => [undefined, '', 'hidden', attributes.id].includes(value));
}

/** Returns whether the user may read the element and all its descendants. */
export function isFullyReadable(rights: EffectivePermissions, node: AccessNode): boolean {
  return rights.mayRead(node) && node.childNodes.every((child) => isFullyReadable(rights, child));
}

/** Returns whether the user sees the element and all its descendants with their whole values. */
export function isFullyShown(rights: EffectivePermissions, node: AccessNode): boolean {
  return isFullyReadable(rights, node) && !elementsIn(node).some((each) => rights.isMasked(each));
}

/** Adds the comments of a stored object to its new form. A filtered configuration has none, so they would be lost. */
export function withCommentsOf<T>(stored: unknown, next: T): T {
  if (typeof stored !== 'object' || stored === null || typeof next !== 'object' || next === null) return next;
  if (Array.isArray(next)) {
    const list: readonly { readonly id?: string }[] = Array.isArray(stored) ? stored : [];
    const byId = new Map(list.map((each) => [each.id, each]));
    // The filter gives ids to the blocks that have none, so those are matched by their position.
    const unnamed = (at: number) => (list[at]?.id === undefined ? list[at] : undefined);
    return next.map((each, at) => withCommentsOf((each.id && byId.get(each.id)) || unnamed(at), each)) as T;
  }
  const old = stored as Readonly<Record<string, unknown>>;
  const entries = Object.entries(next).map(([key, value]) => [key, withCommentsOf(old[key], value)]);
  return { ...(old.comments ? { comments: old.comments } : {}), ...Object.fromEntries(entries) } as T;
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
