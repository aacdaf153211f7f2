import { readSecretInput, TerminalPrompter } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';

/** Access key of an object store. */
export interface AccessKey {
  readonly keyId: string;
  readonly secret: string;
}

/**
 * Reads an access key from a file, standard input or a prompt, where other users cannot see it. The input is the key id
 * and secret separated by whitespace, or an AWS credentials file.
 * @param source path of a file; `-` for standard input
 * @throws HoldfastError USAGE if there is no key
 */
export async function readKey(source: string): Promise<AccessKey> {
  if (source === '-' && process.stdin.isTTY) return promptForKey();
  const key = parseAccessKey(await readSecretInput(source, 'key'));
  if (key === undefined) {
    const problem =
      'invalid access key: expected the key ID and the secret separated by whitespace, ' +
      'or the lines aws_access_key_id=... and aws_secret_access_key=...';
    throw new HoldfastError('USAGE', { problem });
  }
  return key;
}

/** Parses an access key. Returns undefined if the text contains none. */
export function parseAccessKey(text: string): AccessKey | undefined {
  const lineOf = (name: string) => new RegExp(`^\\s*${name}\\s*=\\s*(\\S+)`, 'im').exec(text)?.[1];
  const keyId = lineOf('aws_access_key_id');
  const secret = lineOf('aws_secret_access_key');
  if (keyId !== undefined && secret !== undefined) return { keyId, secret };
  const [first, second, ...more] = text.trim().split(/\s+/);
  return first && second && more.length === 0 ? { keyId: first, secret: second } : undefined;
}

async function promptForKey(): Promise<AccessKey> {
  const prompter = new TerminalPrompter();
  try {
    const keyId = (await prompter.ask('access key ID: ')).trim();
    const secret = (await prompter.ask('secret access key: ', true)).trim();
    if (keyId === '' || secret === '')
      throw new HoldfastError('USAGE', { problem: 'the access key ID and the secret are both required' });
    return { keyId, secret };
  } finally {
    prompter.close();
  }
}
