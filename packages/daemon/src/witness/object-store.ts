import { randomUUID } from 'node:crypto';
import {
  type ObjectAnswer,
  type ObjectQuestion,
  type StoreReply,
  type StoreRequest,
  witnessExchange,
} from '@holdfast/node';
import { AwsClient } from 'aws4fetch';
import { readStoreAddress } from './store-address.ts';

/** Longest time for one question with all its requests. Milliseconds. */
const TIMEOUT_MS = 5000;
/** Of an answer that says why it refuses, for people. */
const MAX_ANSWER_CHARS = 200;

interface HttpRequest {
  readonly method: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

/** Sends one request to the store. */
type Send = (path: string, request: HttpRequest) => Promise<Response>;

/** Sends the requests of the witness protocol (rule 19) to an object store that speaks the protocol of Amazon S3. */
export class ObjectStore {
  readonly #member: string;

  constructor(member: string) {
    this.#member = member;
  }

  /** Never rejects: trouble is an answer, too. */
  async ask(question: ObjectQuestion): Promise<ObjectAnswer> {
    try {
      const client = { self: this.#member, at: new Date().toISOString(), nonce: randomUUID() };
      const session = new Session(sender(question.object.store, question.settings));
      const exchange = witnessExchange(question, client);
      let step = exchange.next([]);
      while (!step.done) step = exchange.next(await session.all(step.value));
      return step.value;
    } catch (error) {
      return { problem: reasonOf(error) };
    }
  }
}

/** The requests of one question. */
class Session {
  readonly #send: Send;
  /** An object has been read, so the key has the right to read. */
  #mayRead = false;

  constructor(send: Send) {
    this.#send = send;
  }

  /**
   * To a key that may not list the bucket, Amazon S3 answers a GET of a missing object with 403. That means "missing"
   * only if the key can read an object that exists.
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
  const problem = await refusalOf(response);
  if (method === 'create' && response.status === 412) return { status: 'exists' };
  // A bucket that is gone takes nothing either.
  const isMissing = method === 'get' && response.status === 404 && !problem.includes('NoSuchBucket');
  return isMissing ? { status: 'missing' } : { status: 'failed', problem };
}

function sender(store: string, { keyId, secret }: ObjectQuestion['settings']): Send {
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
    if (client === undefined) return persistently(() => fetch(new Request(url, request)));
    const signed = () =>
      persistently(async () =>
        fetch(await client.sign(url, { ...request, ...(datetime ? { aws: { datetime } } : {}) })),
      );
    const response = await signed();
    if (datetime !== undefined || response.status !== 403) return response;
    datetime = await timeWanted(response);
    return datetime === undefined ? response : signed();
  };
}

/** Codes of a connection that the other side has ended. */
const ENDED = new Set(['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET']);

/** The concurrent requests of a trial leave many idle connections, which the store may close together. */
const ATTEMPTS = 24;

/**
 * Repeats a request whose connection ends meanwhile: stores close those that are kept, also while the next request is
 * on its way. An object that the first attempt has created names its owner to the second.
 */
async function persistently(request: () => Promise<Response>): Promise<Response> {
  for (let attempt = 1; ; attempt++)
    try {
      return await request();
    } catch (error) {
      const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
      if (!ENDED.has(code) || attempt === ATTEMPTS) throw error;
    }
}

/**
 * Time of a store that refuses a signature for its time, as the next one needs it. A clock that is wrong must not cost
 * a takeover: nothing is decided by it.
 */
async function timeWanted(response: Response): Promise<string | undefined> {
  const atMs = Date.parse(response.headers.get('date') ?? '');
  if (Number.isNaN(atMs) || !(await response.clone().text()).includes('RequestTimeTooSkewed'))
    return undefined;
  return new Date(atMs).toISOString().replace(/[:-]|\.\d{3}/g, '');
}

async function refusalOf(response: Response): Promise<string> {
  const text = await response.text();
  // Stores answer in XML, with a code and a sentence among much else.
  const [, code] = /<Code>([^<]*)</.exec(text) ?? [];
  const [, sentence] = /<Message>([^<]*)</.exec(text) ?? [];
  const reason = [code, sentence].filter(Boolean).join(': ') || text.trim();
  return `it answers ${response.status} ${reason.slice(0, MAX_ANSWER_CHARS)}`.trim();
}

/** Of certificates that nobody has signed whom this machine trusts. */
const UNTRUSTED = /^(UNABLE_TO_(VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT.*)|.*SELF_SIGNED_CERT.*)$/;

/** `fetch` hides the cause behind "fetch failed". */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'TimeoutError') return `no answer in ${TIMEOUT_MS / 1000} s`;
  if (!(error.cause instanceof Error)) return error.message;
  const { message, code = '', reason } = error.cause as NodeJS.ErrnoException & { readonly reason?: string };
  if (UNTRUSTED.test(code)) return 'this machine does not trust who has signed its certificate';
  // Of a certificate for another name or time the message says it; else the library names its own source files.
  return code.startsWith('ERR_SSL_') && reason ? `it speaks no TLS here (${reason})` : message;
}
