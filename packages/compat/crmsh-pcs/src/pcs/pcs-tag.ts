import type { ConfigurationDraft, Statement } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import {
  freshId,
  type PcsArguments,
  type PcsTranslation,
  SHOW_COMMANDS,
  sections,
  usageError,
} from './pcs-arguments.ts';
import { resourceOf } from './pcs-resource-tree.ts';

/** Translates `pcs tag`. Returns undefined for an unknown subcommand. */
export function pcsTag({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [command = '', ...args] = words;
  const [id = '', ...members] = args;
  if (SHOW_COMMANDS.includes(command))
    return { id: 'configure:show', argv: args.length > 0 ? args : ['type:tag'] };
  switch (command) {
    case 'create':
      if (members.length === 0) throw usageError('usage: pcs tag create TAG ID...');
      return {
        edit: (draft) => {
          checkMembers(draft, members);
          draft.replace({ kind: 'tag', tag: { id: freshId(draft, id), members } });
        },
      };
    case 'delete':
    case 'remove':
      if (args.length === 0) throw usageError('usage: pcs tag remove TAG...');
      return {
        edit: (draft) => {
          for (const each of args) tagOf(draft, each);
          draft.delete(args);
        },
      };
    case 'update':
      return { edit: (draft) => updateTag(draft, args, options) };
    default:
      return undefined;
  }
}

/** Applies `update TAG [add ID... [--before ID | --after ID]] [remove ID...]`. */
function updateTag(
  draft: ConfigurationDraft,
  [id = '', ...words]: readonly string[],
  options: PcsArguments['options'],
): void {
  const { first, parts } = sections(words, ['add', 'remove', 'delete']);
  const ofPart = (...names: string[]): string[] =>
    parts.flatMap(([key = '', ...rest]) => (names.includes(key) ? rest : []));
  const [added, removed] = [ofPart('add'), ofPart('remove', 'delete')];
  if (first.length > 0 || added.length + removed.length === 0)
    throw usageError('usage: pcs tag update TAG [add ID...] [remove ID...]');
  const found = tagOf(draft, id);
  checkMembers(draft, added);
  refuseDuplicates(removed);
  const unknown = removed.find((each) => !found.tag.members.includes(each));
  if (unknown !== undefined)
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: `member of ${id} named`, id: unknown });
  const both = added.find((each) => removed.includes(each));
  if (both !== undefined) throw usageError(`${both} cannot be both added and removed`);
  const [before, after] = [options.get('before'), options.get('after')];
  const beside = before ?? after;
  if (before !== undefined && after !== undefined)
    throw usageError('--before and --after cannot be used together');
  const present = added.find((each) => found.tag.members.includes(each));
  if (beside === undefined && present !== undefined)
    throw new HoldfastError('CONFIG_EXISTS', { id: present });
  const kept = found.tag.members.filter((each) => ![...added, ...removed].includes(each));
  if (beside !== undefined && !kept.includes(beside))
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: `other member of ${id} named`, id: beside });
  const at = beside === undefined ? kept.length : kept.indexOf(beside) + (after === undefined ? 0 : 1);
  const members = [...kept.slice(0, at), ...added, ...kept.slice(at)];
  if (members.length === 0)
    throw usageError(`tag ${id} would become empty; to delete it, use "pcs tag remove ${id}"`);
  draft.replace({ ...found, tag: { ...found.tag, members } });
}

function tagOf(draft: ConfigurationDraft, id: string): Extract<Statement, { kind: 'tag' }> {
  const found = draft.find(id);
  if (found?.kind !== 'tag') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'tag', id });
  return found;
}

function checkMembers(draft: ConfigurationDraft, ids: readonly string[]): void {
  refuseDuplicates(ids);
  for (const each of ids) resourceOf(draft, each);
}

function refuseDuplicates(ids: readonly string[]): void {
  const duplicate = ids.find((each, index) => ids.indexOf(each) < index);
  if (duplicate !== undefined) throw usageError(`${duplicate} is specified more than once`);
}
