import { createInterface } from 'node:readline/promises';
import { readSecretInput } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';

/**
 * Reads a join token from a file, standard input or a prompt, where other users cannot see it. Also accepts the whole
 * command line that `cluster token` prints.
 * @param source path of a file; undefined or `-` for standard input
 * @throws HoldfastError USAGE if there is no token
 */
export async function readToken(source: string | undefined): Promise<string> {
  const path = source ?? '-';
  const text =
    path === '-' && process.stdin.isTTY ? await promptForToken() : await readSecretInput(path, 'token');
  const token = text.trim().split(/\s+/).at(-1) ?? '';
  if (token === '') throw new HoldfastError('USAGE', { problem: 'no join token was given' });
  return token;
}

async function promptForToken(): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question('join token: ');
  } finally {
    terminal.close();
  }
}
