import type { IncomingMessage } from 'node:http';
import { HoldfastError } from '@holdfast/model';
import type { ClientUid } from './connection-limits.ts';

const [QUOTE, BACKSLASH, COMMA] = [0x22, 0x5c, 0x2c];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/**
 * Measures a JSON document as it arrives. The time to parse and validate a body depends on its number of values, and a
 * body of empty objects has twenty times as many as a configuration of the same length.
 */
class JsonSize {
  /** The number of arrays and objects, plus the number of commas between their elements. */
  values = 0;
  /** Deepest nesting so far. */
  depth = 0;
  #open = 0;
  #inString = false;
  #isEscaped = false;

  add(chunk: Uint8Array): void {
    for (const byte of chunk) {
      if (this.#isEscaped) this.#isEscaped = false;
      else if (byte === QUOTE) this.#inString = !this.#inString;
      else if (this.#inString) this.#isEscaped = byte === BACKSLASH;
      else if (byte === COMMA) this.values++;
      else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) this.#open--;
      else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
        this.values++;
        this.depth = Math.max(this.depth, ++this.#open);
      }
    }
  }
}

/**
 * Maximum request body size; a larger Content-Length is rejected before reading. A body is parsed in one step, so its
 * number of values is limited too. The Holdfast client sends larger changes in parts of 128 KiB.
 */
export const BODY_LIMIT_BYTES = 4 * 1024 * 1024;
/** Maximum bytes buffered per user across all uploads, which bounds memory for any number of clients. */
const USER_LIMIT_BYTES = 4 * BODY_LIMIT_BYTES;

/** Maximum number of values in a body, as counted by `JsonSize`. */
const MAX_VALUES = 250_000;
/** Maximum number of values in a body from a user restricted by ACLs; about twice a 128 KiB part. */
const MAX_RESTRICTED_VALUES = 30_000;
/** Maximum nesting depth of a body; far more than rules within `LIMITS.nesting` need. */
const MAX_DEPTH = 200;

interface Upload {
  heldBytes: number;
  readonly giveUp: () => void;
}

/**
 * Reads request bodies within a per-user memory budget. When the budget is exhausted, the upload that has been idle
 * longest is aborted, so that stalled clients cannot block others.
 */
export class BodyReader {
  /** Uploads by user, least recently active first. */
  readonly #uploads = new Map<ClientUid, Set<Upload>>();

  /**
   * @param mayBeLarge called before a body with many values is parsed; throws if the user may not send one
   * @throws HoldfastError REQUEST_TOO_LARGE, TOO_MANY_REQUESTS, REQUEST_INVALID (not JSON, or truncated)
   */
  async readJson(
    request: IncomingMessage,
    user: ClientUid,
    mayBeLarge: () => Promise<void> | undefined,
  ): Promise<unknown> {
    const announced = Number(request.headers['content-length'] ?? 0);
    if (announced > BODY_LIMIT_BYTES) throw tooLarge();
    const size = new JsonSize();
    const body = await this.#read(request, user, size);
    if (body.length === 0) return {};
    if (size.depth > MAX_DEPTH)
      throw new HoldfastError('REQUEST_INVALID', {
        problem: `the body is nested deeper than ${MAX_DEPTH} levels`,
      });
    if (size.values > MAX_RESTRICTED_VALUES) await mayBeLarge();
    if (size.values > MAX_VALUES) throw tooLarge(Math.floor((body.length * MAX_VALUES) / size.values));
    try {
      return JSON.parse(body.toString('utf8'));
    } catch (error) {
      throw new HoldfastError('REQUEST_INVALID', {
        problem: `the body is not JSON: ${(error as Error).message}`,
      });
    }
  }

  /** Reads the body using events, because async iteration costs several promises per request. */
  #read(request: IncomingMessage, user: ClientUid, size: JsonSize): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = [];
      const uploads = this.#uploadsOf(user);
      const settle = (): void => {
        uploads.delete(upload);
        if (uploads.size === 0) this.#uploads.delete(user);
        request.off('data', onData).off('end', onEnd).off('close', onAborted).off('error', onAborted);
      };
      const fail = (error: HoldfastError): void => {
        settle();
        request.pause();
        reject(error);
      };
      const upload: Upload = {
        heldBytes: 0,
        giveUp: () => fail(new HoldfastError('TOO_MANY_REQUESTS', { limit: 4 })),
      };
      const onData = (chunk: Buffer): void => {
        upload.heldBytes += chunk.length;
        chunks.push(chunk);
        size.add(chunk);
        uploads.delete(upload);
        uploads.add(upload);
        if (upload.heldBytes > BODY_LIMIT_BYTES) fail(tooLarge());
        else enforceBudget(uploads);
      };
      const onEnd = (): void => {
        settle();
        const [first] = chunks;
        resolve(chunks.length === 1 && first ? first : Buffer.concat(chunks));
      };
      const onAborted = (): void => {
        fail(
          new HoldfastError('REQUEST_INVALID', {
            problem: 'the connection closed before the body was complete',
          }),
        );
      };
      request.on('data', onData).on('end', onEnd).on('close', onAborted).on('error', onAborted);
    });
  }

  #uploadsOf(user: ClientUid): Set<Upload> {
    const known = this.#uploads.get(user) ?? new Set();
    this.#uploads.set(user, known);
    return known;
  }
}

function enforceBudget(uploads: ReadonlySet<Upload>): void {
  let heldBytes = 0;
  for (const upload of uploads) heldBytes += upload.heldBytes;
  for (const upload of uploads) {
    if (heldBytes <= USER_LIMIT_BYTES) return;
    heldBytes -= upload.heldBytes;
    upload.giveUp();
  }
}

function tooLarge(limit = BODY_LIMIT_BYTES): HoldfastError {
  return new HoldfastError('REQUEST_TOO_LARGE', { limit });
}
