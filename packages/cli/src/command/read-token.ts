import { createInterface } from 'node:readline/promises';
import { readSecretInput } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';

/**
 * A join token from where nobody else sees it: a file, or standard input, at a terminal after a question. Of a whole
 * line as `cluster token` prints it the token is taken.
 * @param source path of a file; undefined or `-`: standard input
 * @throws HoldfastError USAGE when there is none
 */
export async function readToken(source: string | undefined): Promise<string> {
  const path = source ?? '-';
  const text =
    path === '-' && process.stdin.isTTY ? await askForToken() : await readSecretInput(path, 'token');
  const token = text.trim().split(/\s+/).at(-1) ?? '';
  if (token === '') throw new HoldfastError('USAGE', { problem: 'there is no token to join with' });
  return token;
}

async function askForToken(): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question('token: ');
  } finally {
    terminal.close();
  }
}
