import type { ConfigurationDraft, Statement } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { freshId, usageError } from './pcs-arguments.ts';
import { constraintsOf, dissolve, namedIn } from './pcs-constraint-references.ts';
import { byName, newBlock, type Pair, pairsOf } from './pcs-nvpairs.ts';
import { childrenOf, parentsOf, primitivesIn, resourceOf } from './pcs-resource-tree.ts';

type GroupStatement = Extract<Statement, { kind: 'group' }>;

/** Applies `clone|promotable [ID] [meta] [NAME=VALUE]...`. @throws HoldfastError USAGE if already cloned */
export function cloneResource(
  draft: ConfigurationDraft,
  id: string,
  [kind, ...words]: readonly string[],
): void {
  const rest = words.filter((each) => each !== 'meta');
  const named = rest[0]?.includes('=') === false ? rest.shift() : undefined;
  const given = pairsOf(rest);
  if (kind === 'promotable' && given.some(([name]) => name === 'promotable'))
    throw usageError('the promotable option cannot be used with the promotable keyword');
  const promotable: Pair[] = kind === 'promotable' ? [['promotable', 'true']] : [];
  prepareForCloning(draft, id);
  const meta = newBlock(byName([...given, ...promotable]));
  const clone = { kind: 'clone', id: cloneId(draft, id, named), child: id, params: [], meta } as const;
  // Adding the clone as a new statement redirects the resource's constraints to it.
  draft.put({ statement: { kind: 'clone', clone }, position: { line: 1, column: 1 } }, 'create');
}

function cloneId(draft: ConfigurationDraft, id: string, named: string | undefined): string {
  if (named !== undefined) return freshId(draft, named);
  const wanted = `${id}-clone`;
  for (let number = 0; ; number++) {
    const free = number === 0 ? wanted : `${wanted}-${number}`;
    if (draft.find(free) === undefined) return free;
  }
}

/** Checks that a resource can be cloned. A group member is first removed from its group. */
function prepareForCloning(draft: ConfigurationDraft, id: string): void {
  const found = resourceOf(draft, id);
  if (found.kind !== 'primitive' && found.kind !== 'group')
    throw usageError(`cannot clone ${id}: it is a ${found.kind}`);
  if (found.kind === 'primitive' && found.primitive.class === 'stonith')
    throw usageError(`cannot clone ${id}: it is a fence device`);
  const parent = draft.parentOf(id);
  if (parent?.kind === 'group') {
    if (draft.parentOf(parent.group.id))
      throw usageError(`${id} is already cloned as part of group ${parent.group.id}`);
    removeMembers(draft, parent, [id]);
  } else if (parent?.kind === 'clone') throw usageError(`${id} is already a clone resource`);
  else if (parent) throw usageError(`${id} is already in a ${parent.kind}`);
}

/** Applies `unclone ID`, where the id is that of the clone or of a resource in it. */
export function unclone(draft: ConfigurationDraft, id: string): void {
  const found = resourceOf(draft, id);
  const parents = parentsOf(draft, id).map((each) => draft.get(each));
  const clone = [found, ...parents].find((each) => each.kind === 'clone');
  if (clone?.kind !== 'clone') throw usageError(`${id} is not cloned`);
  const parent = draft.parentOf(id);
  // Uncloning one member of a cloned group removes it from the group, which stays cloned.
  if (parent?.kind === 'group') removeMembers(draft, parent, [id]);
  else dissolve(draft, [clone.clone.id]);
}

/** The resources to add to a group, and their position in it. */
export interface GroupChange {
  readonly group: string;
  readonly members: readonly string[];
  readonly before?: string;
  readonly after?: string;
}

/** Applies `group add GROUP RESOURCE...`. Creates the group if needed and moves members from other groups. */
export function addToGroup(
  draft: ConfigurationDraft,
  { group: id, members, before, after }: GroupChange,
): void {
  if (members.length === 0) throw usageError('usage: pcs resource group add GROUP RESOURCE...');
  if (before !== undefined && after !== undefined)
    throw usageError('--before and --after cannot be used together');
  const beside = before ?? after;
  const duplicate = members.find((each, index) => members.indexOf(each) < index || each === beside);
  if (duplicate !== undefined) throw usageError(`${duplicate} is specified more than once`);
  const found = draft.find(id);
  if (found && found.kind !== 'group') throw usageError(`${id} is not a group`);
  const existing = found?.kind === 'group' ? found.group.members : [];
  for (const each of members) {
    refuseUnlessGroupable(draft, each);
    if (beside === undefined && existing.includes(each))
      throw new HoldfastError('CONFIG_EXISTS', { id: each });
  }
  refuseEmptied(draft, id, members);
  const kept = existing.filter((each) => !members.includes(each));
  const at = beside === undefined ? kept.length : kept.indexOf(beside) + (after === undefined ? 0 : 1);
  if (beside !== undefined && !kept.includes(beside))
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: `member of ${id} named`, id: beside });
  for (const each of members) {
    const parent = draft.parentOf(each);
    if (parent?.kind === 'group' && parent.group.id !== id) removeMembers(draft, parent, [each]);
  }
  const next = [...kept.slice(0, at), ...members, ...kept.slice(at)];
  if (found?.kind === 'group') draft.replace({ ...found, group: { ...found.group, members: next } });
  else {
    const group = { kind: 'group', id: freshId(draft, id), members: next, params: [], meta: [] } as const;
    draft.replace({ kind: 'group', group });
  }
}

/** Refuses to empty another group that has constraints, which would be lost. @throws HoldfastError USAGE */
function refuseEmptied(draft: ConfigurationDraft, group: string, moved: readonly string[]): void {
  for (const each of moved) {
    const parent = draft.parentOf(each);
    if (parent?.kind !== 'group' || parent.group.id === group) continue;
    const { id, members } = parent.group;
    const gone = [id, ...parentsOf(draft, id)];
    const isNamed = constraintsOf(draft).some((constraint) =>
      namedIn(constraint).some((name) => gone.includes(name)),
    );
    if (isNamed && members.every((member) => moved.includes(member)))
      throw usageError(
        `group ${id} would become empty, but constraints refer to it; run "pcs resource ungroup ${id}" first`,
      );
  }
}

function refuseUnlessGroupable(draft: ConfigurationDraft, id: string): void {
  const found = resourceOf(draft, id);
  if (found.kind !== 'primitive')
    throw usageError(`${id} is a ${found.kind}; a group can contain only primitives`);
  if (found.primitive.class === 'stonith')
    throw usageError(`${id} is a fence device and cannot be in a group`);
  const parent = draft.parentOf(id);
  if (parent && parent.kind !== 'group') throw usageError(`${id} is already in a ${parent.kind}`);
}

/** Applies `ungroup GROUP [RESOURCE]...`. Without resources, the whole group is dissolved. */
export function removeFromGroup(draft: ConfigurationDraft, id: string, members: readonly string[]): void {
  const found = draft.find(id);
  if (found?.kind !== 'group') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'group', id });
  const missing = members.find((each) => !found.group.members.includes(each));
  if (missing !== undefined)
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: `member of ${id} named`, id: missing });
  const gone = members.length === 0 ? found.group.members : members;
  if (gone.length === found.group.members.length && gone.length > 1 && draft.parentOf(id))
    throw usageError(`cannot remove all members of the cloned group ${id}`);
  removeMembers(draft, found, gone);
}

/** Removes members from a group. A group that becomes empty is deleted, together with its clone. */
function removeMembers(draft: ConfigurationDraft, found: GroupStatement, gone: readonly string[]): void {
  const members = found.group.members.filter((each) => !gone.includes(each));
  if (members.length > 0) draft.replace({ ...found, group: { ...found.group, members } });
  else dissolve(draft, [...parentsOf(draft, found.group.id), found.group.id]);
}

/** Deletes resources and everything that they contain. @throws HoldfastError NO_SUCH_OBJECT */
export function deleteResources(draft: ConfigurationDraft, ids: readonly string[]): void {
  if (ids.length === 0) throw usageError('a resource is missing');
  const inside = (id: string): string[] => [id, ...childrenOf(resourceOf(draft, id)).flatMap(inside)];
  const doomed = new Set(ids.flatMap(inside));
  // Groups and clones that become empty are deleted too.
  for (const id of ids)
    for (const parent of parentsOf(draft, id)) {
      const left = primitivesIn(draft, parent).filter((each) => !doomed.has(each));
      if (left.length === 0 && draft.get(parent).kind !== 'bundle') doomed.add(parent);
    }
  dissolve(draft, [...doomed]);
}
