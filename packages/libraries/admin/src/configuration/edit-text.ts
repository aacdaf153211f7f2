import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { readTextFile } from './read-input.ts';

/** The result of an editor session, with the temporary file that holds it. */
export interface EditedText {
  readonly text: string;
  readonly file: string;
  readonly remove: () => void;
}

/** Opens a text in the user's editor, using a temporary file. @throws HoldfastError EDITOR_FAILED */
export function editText(text: string, editor: string): EditedText {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-edit-'));
  const file = join(directory, 'configuration.crm');
  writeFileSync(file, text, { mode: 0o600 });
  // The editor runs through the shell because EDITOR may contain arguments.
  const { status, error } = spawnSync('/bin/sh', ['-c', `${editor} "$1"`, 'sh', file], { stdio: 'inherit' });
  if (error || status !== 0)
    throw new HoldfastError('EDITOR_FAILED', {
      editor,
      problem: error?.message ?? `exit status ${status}`,
    });
  return {
    text: readTextFile(file),
    file,
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}
