import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeText } from '@holdfast/formats';
import { HoldfastError, LIMITS } from '@holdfast/model';
import { TerminalPrompter } from '../example/terminal-prompter.ts';

const STANDARD_INPUT = 'standard input';
/** The limit of a text is doubled to allow for UTF-16. The decoded text is checked against its own limit later. */
const MAX_TEXT_BYTES = 2 * LIMITS.sourceTextBytes;
/** Limit of a file in XML or JSON, which may also contain the status. The XML parser accepts no more. */
const MAX_DOCUMENT_BYTES = 256 * 1024 * 1024;
/** Matches the start of XML or JSON in any encoding, read as Latin-1. */
const DOCUMENT_START = /^[^!-~]*[<{[]/;
const CHUNK_BYTES = 64 * 1024;

/**
 * Reads a file, or standard input for `-`, and decodes it.
 * @throws HoldfastError FILE_UNREADABLE, TEXT_ENCODING, CONFIG_TOO_LARGE
 */
export async function readInput(file: string): Promise<string> {
  if (file === '-') return decodeText(await readStandardInput(), STANDARD_INPUT);
  try {
    return readTextFile(file);
  } catch (error) {
    throw error instanceof HoldfastError ? error : new HoldfastError('FILE_UNREADABLE', { path: file });
  }
}

/**
 * Reads a file, a pipe or a device, but never more than a parser would accept.
 * @throws HoldfastError CONFIG_TOO_LARGE, or a file system error
 */
export function readFileBytes(file: string): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const knownBytes = fstatSync(descriptor).size;
    const buffer = Buffer.alloc(CHUNK_BYTES);
    const chunks: Buffer[] = [];
    let limit: number | undefined;
    for (let readBytes = 0; ;) {
      const chunk = Buffer.from(buffer.subarray(0, readSync(descriptor, buffer)));
      if (chunk.length === 0) return Buffer.concat(chunks);
      limit ??= DOCUMENT_START.test(chunk.toString('latin1')) ? MAX_DOCUMENT_BYTES : MAX_TEXT_BYTES;
      readBytes += chunk.length;
      const size = Math.max(knownBytes, readBytes);
      if (size > limit) throw tooLarge(size, limit);
      chunks.push(chunk);
    }
  } finally {
    closeSync(descriptor);
  }
}

function tooLarge(size: number, limit: number): HoldfastError {
  return new HoldfastError('CONFIG_TOO_LARGE', {
    size,
    limit: limit === MAX_TEXT_BYTES ? LIMITS.sourceTextBytes : limit,
  });
}

/** Reads and decodes an existing file. @throws HoldfastError TEXT_ENCODING, CONFIG_TOO_LARGE, or a file system error */
export function readTextFile(file: string): string {
  return decodeText(readFileBytes(file), file);
}

/**
 * Reads a secret from a file, or for `-` from standard input. A terminal prompts for one line and does not show it.
 * @param what names the secret in the prompt and in errors
 * @throws HoldfastError USAGE
 */
export async function readSecretInput(file: string, what: string): Promise<string> {
  if (file === '-' && process.stdin.isTTY) {
    const prompter = new TerminalPrompter();
    return prompter.ask(`${what}: `, true).finally(() => prompter.close());
  }
  try {
    const bytes = file === '-' ? await readStandardInput() : readFileBytes(file);
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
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
      if (size > MAX_TEXT_BYTES) throw tooLarge(size, MAX_TEXT_BYTES);
      chunks.push(bytes);
    }
  } catch (error) {
    if (error instanceof HoldfastError) throw error;
    throw new HoldfastError('FILE_UNREADABLE', { path: STANDARD_INPUT });
  }
  return Buffer.concat(chunks);
}
