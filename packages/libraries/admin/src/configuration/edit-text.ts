import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { writePrivateFile } from '../file/private-output.ts';
import { readTextFile } from './read-input.ts';

/** The result of an editor session, with the temporary file that holds it. */
export interface EditedText {
  readonly text: string;
  readonly file: string;
  readonly remove: () => void;
}

/** The editors that take `+LINE`. Others would open a file of that name. */
const TAKES_LINE =
  /^(\S*\/)?(n?vi|[gn]?vim(\.\w+)?|nano|pico|emacs(client)?|joe|mcedit|micro|(sensible-)?editor)(\s|$)/;

/** Opens a text in the user's editor, using a temporary file. @throws HoldfastError EDITOR_FAILED */
export function editText(text: string, editor: string, line?: number): EditedText {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-edit-'));
  const file = join(directory, 'configuration.crm');
  writePrivateFile(file, text);
  const command = line !== undefined && TAKES_LINE.test(editor) ? `${editor} +${line}` : editor;
  // The editor runs through the shell because EDITOR may contain arguments.
  const { status, signal, error } = spawnSync('/bin/sh', ['-c', `${command} "$1"`, 'sh', file], {
    stdio: 'inherit',
  });
  if (error || status !== 0)
    throw new HoldfastError('EDITOR_FAILED', {
      editor,
      problem: `${error?.message ?? signal ?? `exit status ${status}`}; the text is in ${file}`,
    });
  return {
    text: readTextFile(file),
    file,
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}
