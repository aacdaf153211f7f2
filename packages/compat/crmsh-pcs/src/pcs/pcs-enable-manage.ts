import type { ConfigurationDraft } from '@holdfast/formats';
import type { OperationDefinition } from '@holdfast/model';
import { type PcsArguments, type PcsEdit, usageError } from './pcs-arguments.ts';
import { assignPairs, type Pair } from './pcs-nvpairs.ts';
import {
  changeMeta,
  changePrimitive,
  childrenOf,
  expandTags,
  parentsOf,
  primitivesIn,
  resourceOf,
} from './pcs-resource-tree.ts';

/**
 * Translates `disable ID...`, which sets `target-role=Stopped` on the named resources only.
 * @param isSafe whether to refuse if other resources are affected, as with `safe-disable` or `--safe`
 */
export function disable({ words, options }: PcsArguments, isSafe = options.has('safe')): PcsEdit {
  return {
    done: `${words.join(' ')}: stop requested`,
    waitFor: words.map((id) => `${id}=stopped`),
    stops: words,
    ...(isSafe ? { spares: options.has('no-strict') ? 'running' : 'all' } : {}),
    edit: ofResources(words, (draft, id) => setMeta(draft, [id], ['target-role', 'Stopped'])),
  };
}

/** Translates `enable ID...`, which also clears `target-role` on related resources that would override it. */
export function enable({ words }: PcsArguments): PcsEdit {
  return {
    done: `${words.join(' ')}: start requested`,
    waitFor: words.map((id) => `${id}=running`),
    edit: ofResources(words, (draft, id) => setMeta(draft, relatives(draft, id), ['target-role', null])),
  };
}

/** Translates `unmanage [--monitor] ID...`, which sets `is-managed=false` on the contained primitives. */
export function unmanage({ words, options }: PcsArguments): PcsEdit {
  return {
    edit: ofResources(words, (draft, id) => {
      const primitives = primitivesIn(draft, id);
      // Unmanage a bundle itself too, because it has implicit resources.
      const bundle = resourceOf(draft, id).kind === 'bundle' ? [id] : [];
      setMeta(draft, [...bundle, ...primitives], ['is-managed', 'false']);
      if (options.has('monitor')) for (const each of primitives) switchMonitors(draft, each, false);
    }),
  };
}

/** Translates `manage [--monitor] ID...`. */
export function manage({ words, options }: PcsArguments): PcsEdit {
  return {
    edit: ofResources(words, (draft, id) => {
      const all = [...relatives(draft, id), ...parentsOf(draft, id), ...primitivesIn(draft, id)];
      setMeta(draft, all, ['is-managed', null]);
      if (options.has('monitor'))
        for (const each of primitivesIn(draft, id)) switchMonitors(draft, each, true);
    }),
  };
}

function ofResources(
  words: readonly string[],
  each: (draft: ConfigurationDraft, id: string) => void,
): (draft: ConfigurationDraft) => void {
  if (words.length === 0) throw usageError('a resource is missing');
  return (draft) => {
    for (const id of expandTags(draft, words)) each(draft, id);
  };
}

/** Returns a resource, its enclosing clone or bundle, and its children. Never enters or leaves a group. */
function relatives(draft: ConfigurationDraft, id: string): string[] {
  const inside = (of: string): string[] => {
    const found = resourceOf(draft, of);
    return [of, ...(found.kind === 'group' ? [] : childrenOf(found).flatMap(inside))];
  };
  const parent = draft.parentOf(id);
  return parent && parent.kind !== 'group' ? [...inside(id), ...parentsOf(draft, id)] : inside(id);
}

function setMeta(draft: ConfigurationDraft, ids: readonly string[], pair: Pair): void {
  for (const id of new Set(ids)) changeMeta(draft, id, (blocks) => assignPairs(blocks, [pair]));
}

function switchMonitors(draft: ConfigurationDraft, id: string, on: boolean): void {
  const switched = (operation: OperationDefinition): OperationDefinition => {
    const { enabled: _, ...attributes } = operation.attributes;
    if (operation.name !== 'monitor') return operation;
    return { ...operation, attributes: on ? attributes : { ...attributes, enabled: 'false' } };
  };
  changePrimitive(draft, id, (primitive) => ({
    ...primitive,
    operations: primitive.operations.map(switched),
  }));
}
