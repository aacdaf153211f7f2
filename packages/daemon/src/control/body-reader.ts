import type { IncomingMessage } from 'node:http';
import { HoldfastError } from '@holdfast/model';
import type { PlaceHolder } from './client-places.ts';
import { JsonSize } from './json-size.ts';

/**
 * Largest request body; its length is refused before anything is read. What comes in one request is parsed in one
 * piece, so the number of its values is limited as well. Our own client sends larger changes in parts of 128 KiB.
 */
export const BODY_LIMIT_BYTES = 4 * 1024 * 1024;
/** All bodies of one user being read at one time; bounds memory whatever the number of clients. */
const USER_LIMIT_BYTES = 4 * BODY_LIMIT_BYTES;

/** Most values in a body, as `JsonSize` counts them. */
const MAX_VALUES = 250_000;
/** Most values in a body from a user whom access rules restrict; a part of 128 KiB has about half as many. */
const MAX_RESTRICTED_VALUES = 30_000;
/** Deepest nesting of a body; far more than `LIMITS.nesting` rules need. */
const MAX_DEPTH = 200;

/** One body that has not come whole. */
interface Upload {
  heldBytes: number;
  readonly giveUp: () => void;
}

/**
 * Reads request bodies within a budget for all those of a user. When it is used up, the body that has not grown for
 * longest is given up: clients that stopped in the middle keep nobody from sending.
 */
export class BodyReader {
  /** By user; in each the one that has not grown for longest is the first. */
  readonly #uploads = new Map<PlaceHolder, Set<Upload>>();

  /**
   * @param mayBeLarge called before a body with many values is parsed; throws if the user may not send one
   * @throws HoldfastError REQUEST_TOO_LARGE, TOO_MANY_REQUESTS, REQUEST_INVALID (not JSON, or cut off)
   */
  async readJson(
    request: IncomingMessage,
    user: PlaceHolder,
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

  /** By events: a stream read by iteration costs several promises for each request. */
  #read(request: IncomingMessage, user: PlaceHolder, size: JsonSize): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = [];
      const uploads = this.#uploadsOf(user);
      const settle = (): void => {
        uploads.delete(upload);
        if (uploads.size === 0) this.#uploads.delete(user);
        request.off('data', onData).off('end', onEnd).off('close', onCut).off('error', onCut);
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
        else keepWithin(uploads);
      };
      const onEnd = (): void => {
        settle();
        const [first] = chunks;
        resolve(chunks.length === 1 && first ? first : Buffer.concat(chunks));
      };
      const onCut = (): void => {
        fail(
          new HoldfastError('REQUEST_INVALID', { problem: 'the connection ended in the middle of the body' }),
        );
      };
      request.on('data', onData).on('end', onEnd).on('close', onCut).on('error', onCut);
    });
  }

  #uploadsOf(user: PlaceHolder): Set<Upload> {
    const known = this.#uploads.get(user) ?? new Set();
    this.#uploads.set(user, known);
    return known;
  }
}

function keepWithin(uploads: ReadonlySet<Upload>): void {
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
