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
import type { PcsEdit } from './pcs-arguments.ts';

/**
 * Translates `cluster cib-push FILE diff-against=ORIGINAL`. Only the objects that differ between the two files are
 * changed, so concurrent changes to others are preserved.
 */
export function pushDifference(file: string, original: string): PcsEdit {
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
