import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { decodeText } from '@holdfast/formats';
import { HoldfastError, LIMITS } from '@holdfast/model';

const STANDARD_INPUT = 'standard input';

/**
 * Reads a file, or standard input for `-`, and decodes it in the detected encoding.
 * @throws HoldfastError FILE_UNREADABLE, TEXT_ENCODING, CONFIG_TOO_LARGE
 */
export async function readInput(file: string): Promise<string> {
  if (file === '-') return decodeText(await readStandardInput(), STANDARD_INPUT);
  const bytes = await readFile(file).catch(() => undefined);
  if (bytes === undefined) throw new HoldfastError('FILE_UNREADABLE', { path: file });
  return decodeText(bytes, file);
}

/** Reads and decodes an existing file. @throws HoldfastError TEXT_ENCODING, or a file system error */
export function readTextFile(file: string): string {
  return decodeText(readFileSync(file), file);
}

/** Reads a token or a key from a file, or for `-` from standard input. @throws HoldfastError USAGE */
export async function readSecretInput(file: string, what: 'token' | 'key'): Promise<string> {
  try {
    return (await (file === '-' ? readStandardInput() : readFile(file))).toString('utf8');
  } catch (error) {
    throw new HoldfastError('USAGE', { problem: `cannot read the ${what}: ${(error as Error).message}` });
  }
}

/**
 * The only reader of standard input. It reads a stream, because a synchronous read of a non-blocking pipe fails with
 * EAGAIN while the pipe is empty.
 * @throws HoldfastError FILE_UNREADABLE, CONFIG_TOO_LARGE
 */
export async function readStandardInput(): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of process.stdin) {
      const bytes = Buffer.from(chunk as Buffer);
      size += bytes.length;
      // The limit is doubled to allow for UTF-16. The decoded text is checked against its own limit later.
      if (size > 2 * LIMITS.sourceTextBytes)
        throw new HoldfastError('CONFIG_TOO_LARGE', { size, limit: LIMITS.sourceTextBytes });
      chunks.push(bytes);
    }
  } catch (error) {
    if (error instanceof HoldfastError) throw error;
    throw new HoldfastError('FILE_UNREADABLE', { path: STANDARD_INPUT });
  }
  return Buffer.concat(chunks);
}
