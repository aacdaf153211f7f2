import type { IncomingMessage, ServerResponse } from 'node:http';
import { ControlClient, HoldfastError } from '@holdfast/client';
import { actionArguments, commandText, parseAction, parseName } from '../actions/operator-action.ts';
import type { Connection } from '../tasks/tasks.ts';
import type { ActionResult } from '../view/action-result.ts';
import type { FeedItem } from '../view/feed-item.ts';
import type { ApiRoute } from '../view/routes.ts';
import type { Authenticator, DashboardUser } from './authenticator.ts';
import type { ClusterFeed } from './cluster-feed.ts';
import type { CommandRunner } from './command-runner.ts';
import { EditSessions } from './edit-sessions.ts';
import { errorText } from './error-text.ts';
import { Procedures } from './procedures.ts';
import { SignInRateLimiter } from './sign-in-rate-limiter.ts';
import type { StaticFile } from './static-files.ts';
import type { TaskRunner } from './task-runner.ts';
import { isReadOnly, requireWriteAccess } from './write-access.ts';

/** Size limit of a request body. It is small because bodies contain only names and keys. */
const LIMIT_BYTES = 8 * 1024;
/** Size limit of a body with the text of the configuration. Only users who may change it can send one. */
const TEXT_LIMIT_BYTES = 4 * 1024 * 1024;

/** Reads a JSON body. @throws HoldfastError REQUEST_TOO_LARGE, REQUEST_INVALID */
async function readJsonBody(request: IncomingMessage, limit = LIMIT_BYTES): Promise<unknown> {
  if (Number(request.headers['content-length']) > limit)
    throw new HoldfastError('REQUEST_TOO_LARGE', { limit });
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > limit) throw new HoldfastError('REQUEST_TOO_LARGE', { limit });
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8')) ?? {};
  } catch {
    throw new HoldfastError('REQUEST_INVALID', { problem: 'the body is not JSON' });
  }
}

function environmentOf({ socketPath, token }: Connection): Record<string, string> {
  return { HOLDFAST_SOCKET: socketPath, ...(token === undefined ? {} : { HOLDFAST_TOKEN: token }) };
}

export interface DashboardServerOptions {
  readonly files: ReadonlyMap<string, StaticFile>;
  readonly authenticator: Authenticator;
  readonly runner: CommandRunner;
  readonly tasks: Pick<TaskRunner, 'run'>;
  readonly feedOf: (dashboardUser: DashboardUser) => ClusterFeed;
  /** Returns true for an allowed `Host` header. Any other value may be a DNS rebinding attack. */
  readonly isOwnHost: (host: string) => boolean;
  /** Returns the origins of the other nodes' dashboards, to which the browser fails over. */
  readonly others: () => readonly string[];
  /** The sign-in method: `open` for a single-use URL from a terminal, or `token`. */
  readonly entrance: 'open' | 'token';
}

const MAX_STREAMS = 60;
const MAX_KNOWN_KEYS = 500;
const BACKLOG_LIMIT_BYTES = 4 * 1024 * 1024;
const KEEP_ALIVE_MS = 5_000;

/**
 * Serves the dashboard's files and API. Requests authenticate with a bearer key and not with a cookie. Another site
 * cannot make a browser send the key, which prevents CSRF.
 */
export class DashboardServer {
  readonly #options: DashboardServerOptions;
  readonly #rateLimiter = new SignInRateLimiter(() => performance.now());
  readonly #edits: EditSessions;
  readonly #procedures: Procedures;
  readonly #streams = new Set<ServerResponse>();
  /** The keys that were valid when last used. */
  readonly #knownKeys = new Set<string>();

  constructor(options: DashboardServerOptions) {
    this.#options = options;
    this.#edits = new EditSessions(options.tasks);
    this.#procedures = new Procedures(options.runner);
  }

  async handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { isOwnHost } = this.#options;
    const [path = '/'] = (request.url ?? '/').split('?', 1);
    this.#setSecurityHeaders(response);
    try {
      if (!isOwnHost(request.headers.host ?? ''))
        return sendText(response, 421, 'The Host header does not match the dashboard address.');
      const file = this.#options.files.get(path);
      if (file) return this.#sendFile(request, response, file);
      if (!this.#isSameOrigin(request))
        return sendText(response, 403, 'Cross-origin requests are not allowed.');
      await this.#handleApi(`${request.method} ${path}` as ApiRoute, request, response);
    } catch (error) {
      sendError(response, error);
    }
  }

  #handleApi(route: ApiRoute, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const respond = (compute: (connection: Connection, body: unknown) => unknown, isEdit = false) =>
      this.#withUser(request, response, async (dashboardUser) => {
        const connection = this.#connectionOf(dashboardUser);
        if (isEdit) await requireWriteAccess(new ControlClient(connection));
        const body = await readJsonBody(request, isEdit ? TEXT_LIMIT_BYTES : LIMIT_BYTES);
        return sendJson(response, 200, await compute(connection, body));
      });
    switch (route) {
      case 'GET /api/entrance':
        return sendJson(response, 200, { entrance: this.#options.entrance });
      case 'POST /api/session':
        return this.#signIn(request, response);
      case 'GET /api/live':
        return this.#withUser(request, response, (dashboardUser) => this.#stream(dashboardUser, response));
      case 'POST /api/forecast':
        return respond((connection, body) =>
          this.#run(connection, actionArguments(parseAction(body)), ['--dry-run']),
        );
      case 'POST /api/action':
        return respond((connection, body) => this.#run(connection, actionArguments(parseAction(body))));
      case 'POST /api/procedure':
        return respond(async (connection, body) => {
          const client = new ControlClient(connection);
          // The command would be refused only after its planning, and would keep others from starting one until then.
          if (await isReadOnly(client)) await requireWriteAccess(client);
          return this.#procedures.start(parseAction(body), environmentOf(connection));
        });
      case 'POST /api/database/details':
        return respond(async (connection) =>
          this.#procedures.addTo(await this.#options.tasks.run('databaseDetails', connection, undefined)),
        );
      case 'POST /api/acknowledge':
        return respond((connection, body) =>
          this.#run(connection, ['alert', 'acknowledge', parseName(body)]),
        );
      case 'POST /api/incident/post-mortem':
        return respond((connection, body) =>
          this.#options.tasks.run('postMortem', connection, parseName(body)),
        );
      case 'POST /api/resource/why':
        return respond((connection, body) => this.#read(connection, ['resource', 'why', parseName(body)]));
      case 'POST /api/resource/details':
        return respond((connection, body) =>
          this.#options.tasks.run('resourceDetails', connection, parseName(body)),
        );
      case 'POST /api/node/details':
        return respond((connection, body) =>
          this.#options.tasks.run('nodeDetails', connection, parseName(body)),
        );
      case 'POST /api/configuration/open':
        return respond((connection, body) => this.#edits.open(connection, body));
      case 'POST /api/configuration/draft':
        return respond((connection, body) => this.#edits.saveDraft(connection, body), true);
      case 'POST /api/configuration/merge':
        return respond((connection, body) => this.#edits.merge(connection, body), true);
      case 'POST /api/configuration/preview':
        return respond((connection, body) => this.#edits.preview(connection, body), true);
      case 'POST /api/configuration/apply':
        return respond((connection, body) => this.#edits.apply(connection, body), true);
      default:
        route satisfies never;
        request.resume();
        return sendJson(response, 404, { message: 'Not found.' });
    }
  }

  async #signIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { secret } = (await readJsonBody(request)) as { secret?: unknown };
    const from = request.socket.remoteAddress ?? '';
    if (!this.#mayTry(from)) return sendJson(response, 429, { message: TOO_MANY_GUESSES });
    const key = typeof secret === 'string' ? await this.#options.authenticator.signIn(secret) : undefined;
    if (key !== undefined) {
      this.#rememberKey(key);
      return sendJson(response, 200, { key });
    }
    this.#rateLimiter.recordFailure(from);
    return sendError(response, new HoldfastError('SIGN_IN_REFUSED'));
  }

  async #withUser(
    request: IncomingMessage,
    response: ServerResponse,
    serve: (dashboardUser: DashboardUser) => Promise<void>,
  ): Promise<void> {
    const from = request.socket.remoteAddress ?? '';
    const [, key] = /^Bearer (\S{1,200})$/.exec(request.headers.authorization ?? '') ?? [];
    // Known keys bypass the rate limit, so that an attacker cannot lock out signed-in users.
    if (!this.#knownKeys.has(key ?? '') && !this.#mayTry(from))
      return sendJson(response, 429, { message: TOO_MANY_GUESSES });
    const dashboardUser = key === undefined ? undefined : await this.#options.authenticator.userOf(key);
    if (dashboardUser && key !== undefined) {
      this.#rememberKey(key);
      return serve(dashboardUser);
    }
    this.#knownKeys.delete(key ?? '');
    request.resume();
    if (key !== undefined) this.#rateLimiter.recordFailure(from);
    return sendError(response, new HoldfastError('SIGN_IN_REFUSED'));
  }

  /** Applies the rate limit, except on loopback, where all clients share an address and no daemon is queried. */
  #mayTry(from: string): boolean {
    return this.#options.entrance === 'open' || this.#rateLimiter.mayTry(from);
  }

  #rememberKey(key: string): void {
    this.#knownKeys.add(key);
    const [oldest] = this.#knownKeys;
    if (this.#knownKeys.size > MAX_KNOWN_KEYS && oldest !== undefined) this.#knownKeys.delete(oldest);
  }

  #connectionOf(dashboardUser: DashboardUser): Connection {
    return { socketPath: this.#options.feedOf(dashboardUser).socket, token: dashboardUser.token };
  }

  async #run(
    connection: Connection,
    args: readonly string[],
    flags: readonly string[] = [],
  ): Promise<ActionResult & { readonly command: string }> {
    const result = await this.#options.runner.run([...args, ...flags], environmentOf(connection));
    return { command: commandText(args), ...result };
  }

  /** Returns the output of a command that only reads. @throws Error if it fails, so that the page tries again */
  async #read(connection: Connection, args: readonly string[]): Promise<readonly string[]> {
    const { ok, lines, complaints } = await this.#run(connection, args);
    if (!ok) throw new Error(complaints[0]);
    return lines;
  }

  async #stream(dashboardUser: DashboardUser, response: ServerResponse): Promise<void> {
    if (this.#streams.size >= MAX_STREAMS) this.#slowest()?.destroy();
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    this.#streams.add(response);
    const keepAlive = setInterval(() => this.#write(response, ': here\n\n'), KEEP_ALIVE_MS);
    const send = ({ kind, value }: FeedItem) => {
      this.#write(response, `event: ${kind}\ndata: ${JSON.stringify(value)}\n\n`);
      if (kind === 'refused') response.end();
    };
    send({ kind: 'visitor', value: { user: dashboardUser.user, others: this.#options.others() } });
    const unsubscribe = this.#options.feedOf(dashboardUser).subscribe(send);
    response.once('close', () => {
      clearInterval(keepAlive);
      unsubscribe();
      this.#streams.delete(response);
    });
  }

  /** Writes to a stream, or drops a client that reads too slowly. That client reconnects for the latest state. */
  #write(response: ServerResponse, text: string): void {
    if (response.writableLength > BACKLOG_LIMIT_BYTES) response.destroy();
    else response.write(text);
  }

  #slowest(): ServerResponse | undefined {
    const streams = [...this.#streams];
    const most = Math.max(...streams.map(({ writableLength }) => writableLength));
    return streams.find(({ writableLength }) => writableLength === most);
  }

  #sendFile(request: IncomingMessage, response: ServerResponse, { type, body, tag }: StaticFile): void {
    request.resume();
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      sendText(response, 405, 'Only GET and HEAD are allowed.');
      return;
    }
    response.setHeader('cache-control', 'no-cache');
    response.setHeader('etag', tag);
    if (request.headers['if-none-match'] === tag) return void response.writeHead(304).end();
    response.writeHead(200, { 'content-type': type, 'content-length': body.length });
    response.end(request.method === 'HEAD' ? undefined : body);
  }

  /** Returns false for a cross-origin browser request. Non-browser clients send no origin and pose no CSRF risk. */
  #isSameOrigin({ headers }: IncomingMessage): boolean {
    const { origin } = headers;
    if (origin === undefined) return ['same-origin', undefined].includes(headers['sec-fetch-site'] as never);
    return origin.replace(/^https?:\/\//, '') === headers.host;
  }

  #setSecurityHeaders(response: ServerResponse): void {
    response.setHeader('content-security-policy', contentPolicy(this.#options.others()));
    for (const [name, value] of SECURITY_HEADERS) response.setHeader(name, value);
  }
}

const TOO_MANY_GUESSES = 'Too many failed sign-in attempts from this address. Try again in a minute.';
const SECURITY_HEADERS = [
  ['cache-control', 'no-store'],
  ['x-content-type-options', 'nosniff'],
  ['x-frame-options', 'DENY'],
  ['referrer-policy', 'no-referrer'],
  ['cross-origin-opener-policy', 'same-origin'],
] as const;

/** Returns a CSP that allows only the dashboard's own files and connections to nodes, with no eval or framing. */
function contentPolicy(others: readonly string[]): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    `connect-src ${["'self'", ...others].join(' ')}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');
}

function sendText(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`);
}

async function sendJson(response: ServerResponse, status: number, value: unknown): Promise<void> {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value));
}

function sendError(response: ServerResponse, error: unknown): Promise<void> {
  if (response.headersSent) {
    response.destroy();
    return Promise.resolve();
  }
  const message = errorText(error);
  if (!(error instanceof HoldfastError)) return sendJson(response, 500, { message });
  const { code, position } = error;
  const status = { SIGN_IN_REFUSED: 401, TOO_MANY_REQUESTS: 503, REQUEST_TOO_LARGE: 413 }[code as string];
  return sendJson(response, status ?? 400, { code, message, position });
}
