import { randomUUID } from 'node:crypto';
import {
  type StoreReply,
  type StoreRequest,
  type WitnessRequest,
  type WitnessResponse,
  witnessExchange,
} from '@holdfast/node';
import { AwsClient } from 'aws4fetch';
import { withResolvedKey } from '../secrets/resolve-access-key.ts';
import { readStoreAddress } from './object-store-address.ts';

/** Timeout for one witness operation, including all of its HTTP requests. Milliseconds. */
const TIMEOUT_MS = 5000;
/** Maximum characters of an error response that are shown to the user. */
const MAX_ERROR_CHARS = 200;

interface HttpRequest {
  readonly method: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

type Send = (path: string, request: HttpRequest) => Promise<Response>;

/** Runs the witness protocol (rule 19) against an S3-compatible object store. */
export class ObjectStore {
  readonly #member: string;

  constructor(member: string) {
    this.#member = member;
  }

  /** Runs one witness operation. Never rejects; errors are returned in `problem`. */
  async ask(question: WitnessRequest): Promise<WitnessResponse> {
    try {
      const client = { self: this.#member, at: new Date().toISOString(), nonce: randomUUID() };
      const session = new Session(
        sender(question.object.store, await withResolvedKey(question.settings, this.#member)),
      );
      const exchange = witnessExchange(question, client);
      let step = exchange.next([]);
      while (!step.done) step = exchange.next(await session.all(step.value));
      return step.value;
    } catch (error) {
      return { problem: reasonOf(error) };
    }
  }
}

/** The HTTP requests of one witness operation. */
class Session {
  readonly #send: Send;
  /** Whether an object has been read, which shows that the access key has read permission. */
  #mayRead = false;

  constructor(send: Send) {
    this.#send = send;
  }

  /**
   * Sends requests concurrently. If the access key may not list the bucket, Amazon S3 responds to a GET of a missing
   * object with 403. A 403 is therefore treated as "missing", but only if the key can read an object that exists.
   */
  async all(requests: readonly StoreRequest[]): Promise<StoreReply[]> {
    const results = await Promise.all(requests.map((request) => this.#one(request)));
    const denied = results.find(({ isDeniedRead }) => isDeniedRead);
    if (denied && !this.#mayRead) await this.#testRead(`${denied.name}-${randomUUID()}`);
    return results.map(({ reply, isDeniedRead }) =>
      isDeniedRead && this.#mayRead ? { status: 'missing' } : reply,
    );
  }

  async #testRead(name: string): Promise<void> {
    await this.#one({ method: 'create', name, body: '{}' });
    await this.#one({ method: 'get', name });
    await this.#one({ method: 'delete', name });
  }

  async #one(request: StoreRequest): Promise<{ name: string; reply: StoreReply; isDeniedRead: boolean }> {
    const { name, method } = request;
    try {
      const response = await this.#send(name, httpRequest(request));
      const reply = await replyOf(response, method);
      if (method === 'get' && reply.status === 'done') this.#mayRead = true;
      return { name, reply, isDeniedRead: method === 'get' && response.status === 403 };
    } catch (error) {
      return { name, reply: { status: 'failed', problem: reasonOf(error) }, isDeniedRead: false };
    }
  }
}

function httpRequest(request: StoreRequest): HttpRequest {
  if (!('body' in request)) return { method: request.method.toUpperCase() };
  const condition = request.method === 'create' ? { 'if-none-match': '*' } : {};
  return { method: 'PUT', headers: { ...condition, 'content-type': 'application/json' }, body: request.body };
}

async function replyOf(response: Response, method: StoreRequest['method']): Promise<StoreReply> {
  if (response.ok) return { status: 'done', body: await response.text() };
  const body = await response.text();
  if (method === 'create' && response.status === 412) return { status: 'exists' };
  // A missing bucket is an error rather than a missing object, since nothing can be created in it.
  const isMissing = method === 'get' && response.status === 404 && !body.includes('NoSuchBucket');
  return isMissing ? { status: 'missing' } : { status: 'failed', problem: describeError(response, body) };
}

function sender(store: string, { keyId, secret }: WitnessRequest['settings']): Send {
  const { folder, region } = readStoreAddress(store);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const client =
    keyId === ''
      ? undefined
      : new AwsClient({ accessKeyId: keyId, secretAccessKey: secret, service: 's3', region: region ?? '' });
  let datetime: string | undefined;
  return async (path, init) => {
    const request = { ...init, signal, redirect: 'manual' } as const;
    const url = `${folder}${path}`;
    if (client === undefined) return withRetries(() => fetch(new Request(url, request)));
    const signed = () =>
      withRetries(async () =>
        fetch(await client.sign(url, { ...request, ...(datetime ? { aws: { datetime } } : {}) })),
      );
    const response = await signed();
    if (datetime !== undefined || response.status !== 403) return response;
    datetime = await serverTimeIfSkewed(response);
    return datetime === undefined ? response : signed();
  };
}

/** Error codes for a connection that the server has closed. */
const CONNECTION_CLOSED = new Set(['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET']);

/** Maximum attempts per request. A health check leaves many idle connections, which may all close at once. */
const ATTEMPTS = 24;

/**
 * Retries a request if its connection is closed, as servers close keep-alive connections even while a request is in
 * flight. If the first attempt did create the object, the owner recorded in the object reveals that after the retry.
 */
async function withRetries(request: () => Promise<Response>): Promise<Response> {
  for (let attempt = 1; ; attempt++)
    try {
      return await request();
    } catch (error) {
      const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
      if (!CONNECTION_CLOSED.has(code) || attempt === ATTEMPTS) throw error;
    }
}

/**
 * Returns the server's time for re-signing if the server rejected a signature for clock skew. A wrong local clock must
 * not prevent a failover, and no decision depends on this timestamp.
 */
async function serverTimeIfSkewed(response: Response): Promise<string | undefined> {
  const atMs = Date.parse(response.headers.get('date') ?? '');
  if (Number.isNaN(atMs) || !(await response.clone().text()).includes('RequestTimeTooSkewed'))
    return undefined;
  return new Date(atMs).toISOString().replace(/[:-]|\.\d{3}/g, '');
}

function describeError(response: Response, text: string): string {
  // S3 errors are XML documents, of which only the code and the message are useful.
  const [, code] = /<Code>([^<]*)</.exec(text) ?? [];
  const [, sentence] = /<Message>([^<]*)</.exec(text) ?? [];
  const reason = [code, sentence].filter(Boolean).join(': ') || text.trim();
  return `the server returned HTTP ${response.status} ${reason.slice(0, MAX_ERROR_CHARS)}`.trim();
}

/** Matches the error codes for a certificate that is not signed by a trusted CA. */
const UNTRUSTED = /^(UNABLE_TO_(VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT.*)|.*SELF_SIGNED_CERT.*)$/;

/** Returns a readable reason for an error, since `fetch` hides the cause behind "fetch failed". */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'TimeoutError') return `timed out after ${TIMEOUT_MS / 1000} s`;
  if (!(error.cause instanceof Error)) return error.message;
  const { message, code = '', reason } = error.cause as NodeJS.ErrnoException & { readonly reason?: string };
  if (UNTRUSTED.test(code)) return 'the TLS certificate is not signed by a CA that this node trusts';
  // Use the short reason for TLS protocol errors, whose messages quote OpenSSL source files. Other messages are clear.
  return code.startsWith('ERR_SSL_') && reason ? `the TLS connection failed (${reason})` : message;
}
