import { HoldfastError } from '@holdfast/model';
import { type PrivateFileOptions, restrictFileSync, writePrivateFileSync } from '@holdfast/store/files';

/** Writes a file that may hold a secret. @throws HoldfastError FILE_UNWRITABLE, whose `problem` is the error code */
export function writePrivateFile(
  path: string,
  data: string | Uint8Array,
  options?: PrivateFileOptions,
): void {
  try {
    writePrivateFileSync(path, data, options);
  } catch (error) {
    throw new HoldfastError('FILE_UNWRITABLE', {
      path,
      problem: String((error as NodeJS.ErrnoException).code),
    });
  }
}

/** Prepares standard output for secrets: a file that the shell has created for it has the mode of the umask. */
export function restrictStandardOutput(): void {
  try {
    restrictFileSync('/dev/stdout');
  } catch (error) {
    // The file may belong to whoever started this command, and is then not ours to protect.
    const { code } = error as NodeJS.ErrnoException;
    process.stderr.write(
      `warning: the output may contain secrets, but its file cannot be made private (${code})\n`,
    );
  }
}
