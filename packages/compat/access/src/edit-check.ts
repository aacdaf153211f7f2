import { type AccessNode, isInside } from './access-node.ts';
import type { EffectivePermissions } from './effective-permissions.ts';

/**
 * Describes the first part of a change that its author may not make, or returns undefined if all of it is allowed.
 * @param before the author's permissions on the current document
 * @param after the author's permissions on the changed document
 */
export function refusedEdit(before: EffectivePermissions, after: EffectivePermissions): string | undefined {
  return refusedIn(before.root, after.root, before, after);
}

function refusedIn(
  old: AccessNode,
  next: AccessNode,
  before: EffectivePermissions,
  after: EffectivePermissions,
): string | undefined {
  if (!sameAttributes(old, next) && !before.mayWrite(old)) return `change ${nameOf(old)}`;
  if (!sameOrder(old, next) && !before.mayWrite(old)) return `reorder ${nameOf(old)}`;
  const remaining = childrenByKey(old);
  for (const [key, child] of childrenByKey(next)) {
    const same = remaining.get(key);
    remaining.delete(key);
    const problem = same ? refusedIn(same, child, before, after) : refusedNew(child, after);
    if (problem !== undefined) return problem;
  }
  const gone = [...remaining.values()].find((child) => !before.mayWrite(child));
  return gone && `delete ${nameOf(gone)}`;
}

/**
 * Checks a new element. One with only an id needs no permission if the user may create all its children. Empty
 * elements, such as `obj_ref` and `resource_ref`, and all elements under `acls` always need write permission.
 */
function refusedNew(node: AccessNode, after: EffectivePermissions): string | undefined {
  const hasOnlyId = [...node.values.keys()].every((name) => name === 'id');
  const isWrapper = hasOnlyId && node.childNodes.length > 0 && !isInside(node, 'acls');
  if (!isWrapper && !after.mayWrite(node)) return `create ${nameOf(node)}`;
  for (const child of node.childNodes) {
    const problem = refusedNew(child, after);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function sameAttributes(old: AccessNode, next: AccessNode): boolean {
  return (
    old.values.size === next.values.size &&
    [...old.values].every(([name, value]) => next.values.get(name) === value)
  );
}

/** Pacemaker lets any user reorder elements. Holdfast checks the order, because a group starts its members in it. */
function sameOrder(old: AccessNode, next: AccessNode): boolean {
  const before = new Set(childrenByKey(old).keys());
  const kept = [...childrenByKey(next).keys()].filter((key) => before.has(key));
  const still = new Set(kept);
  return [...before].filter((key) => still.has(key)).join('\n') === kept.join('\n');
}

/** Indexes children by element name and id. Siblings that share both, such as references without ids, are numbered. */
function childrenByKey({ childNodes }: AccessNode): Map<string, AccessNode> {
  const counts = new Map<string, number>();
  return new Map(
    childNodes.map((child) => {
      const key = `${child.nodeName} ${child.id ?? child.values.get('id-ref') ?? ''}`;
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      return [`${key} ${count}`, child];
    }),
  );
}

/** Names an element in a refusal. */
export function nameOf(node: AccessNode): string {
  return node.id === undefined ? node.nodeName : `${node.nodeName} ${node.id}`;
}
