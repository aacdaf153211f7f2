import type { AccessMarks } from './access-marks.ts';
import type { AccessNode } from './access-node.ts';

/**
 * Part of a change that its author may not make, in words; undefined when it may do all of it.
 * @param before what the author may do with the document as it is
 * @param after the same with the document as it would be
 */
export function refusedEdit(before: AccessMarks, after: AccessMarks): string | undefined {
  return refusedIn(before.root, after.root, before, after);
}

function refusedIn(
  old: AccessNode,
  next: AccessNode,
  before: AccessMarks,
  after: AccessMarks,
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
 * An element with nothing but an id needs no right if it only encloses elements that the user may create. An empty
 * one is content, as `obj_ref` and `resource_ref` are, and so is every element of the access rules.
 */
function refusedNew(node: AccessNode, after: AccessMarks): string | undefined {
  const hasOnlyId = [...node.values.keys()].every((name) => name === 'id');
  const isFrame = hasOnlyId && node.childNodes.length > 0 && !isInside(node, 'acls');
  if (!isFrame && !after.mayWrite(node)) return `create ${nameOf(node)}`;
  for (const child of node.childNodes) {
    const problem = refusedNew(child, after);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function isInside(node: AccessNode, section: string): boolean {
  for (let at: AccessNode | null = node; at !== null; at = at.parentElement)
    if (at.nodeName === section) return true;
  return false;
}

function sameAttributes(old: AccessNode, next: AccessNode): boolean {
  return (
    old.values.size === next.values.size &&
    [...old.values].every(([name, value]) => next.values.get(name) === value)
  );
}

/** The reference lets anybody reorder, but the order in a group is that of its starts. */
function sameOrder(old: AccessNode, next: AccessNode): boolean {
  const before = new Set(childrenByKey(old).keys());
  const kept = [...childrenByKey(next).keys()].filter((key) => before.has(key));
  const still = new Set(kept);
  return [...before].filter((key) => still.has(key)).join('\n') === kept.join('\n');
}

/** Children by name and id. Siblings that share both, such as references without an id, are numbered. */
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

function nameOf(node: AccessNode): string {
  return node.id === undefined ? node.nodeName : `${node.nodeName} ${node.id}`;
}
