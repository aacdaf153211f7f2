import type { IncomingMessage } from 'node:http';
import { HoldfastError } from '@holdfast/client';

/** Request bodies contain only names and keys. */
const LIMIT_BYTES = 8 * 1024;

/** Reads a short JSON body. @throws HoldfastError REQUEST_TOO_LARGE, REQUEST_INVALID */
export async function readJsonBody(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > LIMIT_BYTES) throw new HoldfastError('REQUEST_TOO_LARGE', { limit: LIMIT_BYTES });
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8')) ?? {};
  } catch {
    throw new HoldfastError('REQUEST_INVALID', { problem: 'the body is not JSON' });
  }
}
