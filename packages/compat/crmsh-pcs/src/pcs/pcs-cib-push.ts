import { existsSync } from 'node:fs';
import { readTextFile } from '@holdfast/admin';
import {
  type ConfigurationDraft,
  type ParsedStatement,
  preserveRuntimeRecords,
  readStatements,
  statementId,
} from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { type PcsEdit, type PcsTranslation, usageError } from './pcs-arguments.ts';

/** The kinds of statements that the `resources` section of a CIB holds. */
const RESOURCE_KINDS = ['primitive', 'template', 'group', 'clone', 'bundle'];

/** Translates `cluster cib-push FILE [scope=SCOPE | diff-against=ORIGINAL]`. Undefined for an unsupported scope. */
export function pushCib(args: readonly string[]): PcsTranslation | undefined {
  const isOption = (arg: string): boolean => /^(scope|diff-against)=/.test(arg);
  const [file = ''] = args.filter((each) => !isOption(each));
  const [option = 'scope=configuration', ...others] = args.filter(isOption);
  if (others.length > 0) return undefined;
  if (option === 'scope=configuration') return { id: 'configure:load', argv: ['replace', file, '--exact'] };
  if (option === 'scope=resources') return pushResources(file);
  const [, original] = /^diff-against=(.+)$/s.exec(option) ?? [];
  return original === undefined ? undefined : pushDifference(file, original);
}

/** Replaces the resources with those of a file, and leaves the other sections alone. */
function pushResources(file: string): PcsEdit {
  return {
    done: 'CIB updated',
    edit: (draft) => {
      const wanted = statementsIn(file).filter(({ statement }) => RESOURCE_KINDS.includes(statement.kind));
      // An empty file usually comes from a failed command.
      if (wanted.length === 0)
        throw usageError(`${file} contains no resources, and would delete all of them`);
      const present = draft.objects().filter(({ kind }) => RESOURCE_KINDS.includes(kind));
      const ids = present.flatMap((each) => statementId(each) ?? []);
      preserveRuntimeRecords(draft, () => draft.replaceSelection(ids, wanted));
    },
  };
}

/**
 * Translates `cluster cib-push FILE diff-against=ORIGINAL`. Only the objects that differ between the two files are
 * changed, so concurrent changes to others are preserved.
 */
function pushDifference(file: string, original: string): PcsEdit {
  return {
    done: 'CIB updated',
    edit: (draft: ConfigurationDraft) => {
      const [before, after] = [original, file].map((each) => statementsIn(each));
      if (!before || !after) return;
      const [known, wanted] = [new Set(before.map(textOf)), new Set(after.map(textOf))];
      const gone = before.filter((each) => !wanted.has(textOf(each)));
      const ids = gone
        .flatMap(({ statement }) => statementId(statement) ?? [])
        .filter((id) => draft.find(id));
      const changed = after.filter((each) => !known.has(textOf(each)));
      draft.keepExact();
      preserveRuntimeRecords(draft, () => draft.replaceSelection(ids, changed));
    },
  };
}

/** Reads the statements of a file. @throws HoldfastError FILE_UNREADABLE, or a syntax error */
function statementsIn(path: string): readonly ParsedStatement[] {
  if (!existsSync(path)) throw new HoldfastError('FILE_UNREADABLE', { path });
  return readStatements(readTextFile(path), { source: path });
}

function textOf({ statement }: ParsedStatement): string {
  return JSON.stringify(statement);
}
