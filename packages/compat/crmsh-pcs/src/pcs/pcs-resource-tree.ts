import type { ConfigurationDraft, Statement } from '@holdfast/formats';
import { type AttributeBlock, HoldfastError, type Primitive } from '@holdfast/model';
import { usageError } from './pcs-arguments.ts';

type PrimitiveStatement = Extract<Statement, { kind: 'primitive' }>;

export type ResourceStatement = Extract<Statement, { kind: 'primitive' | 'group' | 'clone' | 'bundle' }>;

/** Returns the resource with the given id. @throws HoldfastError NO_SUCH_OBJECT */
export function resourceOf(draft: ConfigurationDraft, id: string): ResourceStatement {
  const found = draft.find(id);
  switch (found?.kind) {
    case 'primitive':
    case 'group':
    case 'clone':
    case 'bundle':
      return found;
    default:
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'resource', id });
  }
}

/** Returns the primitive with the given id. @throws HoldfastError NO_SUCH_OBJECT, USAGE for other kinds */
function primitiveOf(draft: ConfigurationDraft, id: string): PrimitiveStatement {
  const found = resourceOf(draft, id);
  if (found.kind !== 'primitive') throw usageError(`${id} is a ${found.kind}: specify a primitive in it`);
  return found;
}

/**
 * Rejects a constraint on a resource inside a clone or bundle, because the parent decides its placement.
 * @throws HoldfastError NO_SUCH_OBJECT, or USAGE unless forced
 */
export function refuseInner(draft: ConfigurationDraft, id: string, force: boolean): void {
  resourceOf(draft, id);
  const outer = parentsOf(draft, id).find((each) => ['clone', 'bundle'].includes(draft.get(each).kind));
  if (outer !== undefined && !force)
    throw usageError(`${id} is part of ${outer}: use ${outer} in the constraint, or use --force to override`);
}

export function isFenceDevice(statement: Statement | undefined): boolean {
  return statement?.kind === 'primitive' && statement.primitive.class === 'stonith';
}

/** Returns the ids of a resource's direct children. */
export function childrenOf(statement: Statement): readonly string[] {
  if (statement.kind === 'group') return statement.group.members;
  if (statement.kind === 'clone') return [statement.clone.child];
  return statement.kind === 'bundle' && statement.bundle.child !== undefined ? [statement.bundle.child] : [];
}

/** Returns the ids of all primitives in a resource, or its own id if it is a primitive. */
export function primitivesIn(draft: ConfigurationDraft, id: string): string[] {
  const statement = resourceOf(draft, id);
  if (statement.kind === 'primitive') return [id];
  return childrenOf(statement).flatMap((each) => primitivesIn(draft, each));
}

/** Returns the ids of a resource's ancestors, innermost first. */
export function parentsOf(draft: ConfigurationDraft, id: string): string[] {
  const parent = draft.parentOf(id);
  const own = parent && idOf(parent);
  return own === undefined ? [] : [own, ...parentsOf(draft, own)];
}

/** Replaces each tag id with the ids of the tag's members. */
export function expandTags(draft: ConfigurationDraft, ids: readonly string[]): string[] {
  return ids.flatMap((id) => {
    const found = draft.find(id);
    return found?.kind === 'tag' ? found.tag.members : [id];
  });
}

/** Changes the meta attributes of a resource of any kind. */
export function changeMeta(
  draft: ConfigurationDraft,
  id: string,
  change: (blocks: readonly AttributeBlock[]) => readonly AttributeBlock[],
): void {
  const found = resourceOf(draft, id);
  switch (found.kind) {
    case 'primitive':
      changePrimitive(draft, id, (primitive) => ({ ...primitive, meta: change(primitive.meta) }));
      return;
    case 'group':
      draft.replace({ ...found, group: { ...found.group, meta: change(found.group.meta) } });
      return;
    case 'clone':
      draft.replace({ ...found, clone: { ...found.clone, meta: change(found.clone.meta) } });
      return;
    case 'bundle':
      draft.replace({ ...found, bundle: { ...found.bundle, meta: change(found.bundle.meta) } });
      return;
  }
}

/** Applies a change to a primitive. @throws HoldfastError as `primitiveOf` does */
export function changePrimitive(
  draft: ConfigurationDraft,
  id: string,
  change: (primitive: Primitive) => Primitive,
): void {
  const found = primitiveOf(draft, id);
  draft.replace({ ...found, primitive: change(found.primitive) });
}

function idOf(statement: ResourceStatement): string {
  switch (statement.kind) {
    case 'primitive':
      return statement.primitive.id;
    case 'group':
      return statement.group.id;
    case 'clone':
      return statement.clone.id;
    case 'bundle':
      return statement.bundle.id;
  }
}
