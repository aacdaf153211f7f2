import { chmodSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { replaceFileSync } from './replace-file.ts';

const PRIVATE = 0o600;
/** These paths name a file that is open already, and which must therefore stay the same file. */
const DESCRIPTOR = /^\/(dev\/(std|fd\/)|proc\/)/;

export interface PrivateFileOptions {
  /** Whether to fail with EEXIST if the file exists. @default false */
  readonly isNew?: boolean;
  /** Whether an existing file stays with its owner, as in an edit of it. @default false */
  readonly keepsOwner?: boolean;
}

/**
 * Writes a file that only its owner can read. An existing file is replaced, because a change of its mode would not
 * stop a reader that has it open.
 */
export function writePrivateFileSync(
  path: string,
  data: string | Uint8Array,
  { isNew = false, keepsOwner = false }: PrivateFileOptions = {},
): void {
  const present = statSync(path, { throwIfNoEntry: false });
  if (isNew) writeFileSync(path, data, { mode: PRIVATE, flag: 'wx' });
  else if (present && (!present.isFile() || DESCRIPTOR.test(path))) {
    restrictFileSync(path);
    writeFileSync(path, data);
  } else {
    const target = present ? realpathSync(path) : path;
    const owner = keepsOwner && present && { owner: present };
    const temporary = `${target}.${process.pid}.new`;
    replaceFileSync(target, data, { mode: PRIVATE, temporary, flush: 'content', ...owner });
  }
}

/** Takes a regular file away from its group and from others. A terminal, a pipe or a device is left as it is. */
export function restrictFileSync(path: string): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() && (found.mode & 0o077) !== 0) chmodSync(path, found.mode & PRIVATE);
}
