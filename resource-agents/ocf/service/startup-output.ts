import { closeSync, constants, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { errorLineIn } from '@holdfast/text';

const MAX_BYTES = 16_384;

/** Returns a function that finds the error line among those appended to a log file from now on. */
export function watchForErrorLine(path: string): () => string | undefined {
  const offset = sizeOf(path);
  return () => errorLineIn(appendedTo(path, offset).split('\n'));
}

function sizeOf(path: string): number {
  try {
    return statSync(path).size;
  } catch {
    return 0;
  }
}

/** The service's user may own the file and could replace it, so a link or a pipe is not read. */
function appendedTo(path: string, offset: number): string {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const file = fstatSync(descriptor);
    if (!file.isFile() || file.nlink > 1) return '';
    const buffer = Buffer.alloc(MAX_BYTES);
    const text = buffer.toString('utf8', 0, readSync(descriptor, buffer, 0, MAX_BYTES, offset));
    // A line that is cut off could hold part of a secret, which would not be redacted.
    return file.size - offset > MAX_BYTES ? text.slice(0, text.lastIndexOf('\n') + 1) : text;
  } catch {
    // The failure is reported in any case, with the path of the log.
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
