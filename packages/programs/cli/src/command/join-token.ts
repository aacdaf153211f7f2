import { readSecretInput } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';

/**
 * Reads a join token from a file, standard input or a prompt, where other users cannot see it. Also accepts the whole
 * command line that `cluster token` prints.
 * @param source path of a file; undefined or `-` for standard input
 * @throws HoldfastError USAGE if there is no token
 */
export async function readToken(source: string | undefined): Promise<string> {
  const text = await readSecretInput(source ?? '-', 'join token');
  const token = text.trim().split(/\s+/).at(-1) ?? '';
  if (token === '') throw new HoldfastError('USAGE', { problem: 'no join token was given' });
  return token;
}

/**
 * Returns the line that hands out a token. A person gets the token alone, because a pasted command would leave it in
 * the shell's history and the log of sudo. A script gets the command, which it may run or pass to `cluster join`.
 */
export function tokenLine(token: string): string {
  return process.stdout.isTTY ? token : `holdfast cluster join ${token}`;
}
