import * as http from 'node:http';
import * as https from 'node:https';
import { unescape as percentDecoded } from 'node:querystring';
import type { Refusal } from './message.ts';

/** Characters of an error response that are read, and that are shown. */
const MAX_READ_CHARS = 64 * 1024;
const MAX_SHOWN_CHARS = 200;
const MAX_REDIRECTS = 5;
/** Bad Request, Content Too Large and Unprocessable Content concern the body. */
const INVALID_BODY: ReadonlySet<number> = new Set([400, 413, 422]);
const UNAVAILABLE: ReadonlySet<number> = new Set([408, 429, 502, 503, 504]);
/** Shorter parts of a path or query are taken for ordinary words, such as `api`. */
const MIN_SECRET_PART_CHARS = 6;

/** Where and how a body is posted. */
export interface HttpTarget {
  /** The URL. A login in it is sent as basic authentication. */
  readonly recipient: string;
  /** Sent as a bearer token. */
  readonly token?: string | undefined;
  readonly proxy?: string | undefined;
  /** A path that is appended to that of the URL, unless it already ends in it. */
  readonly endpoint?: string;
  /** The secrets in the body. */
  readonly secrets?: readonly string[];
}

interface JsonRequest {
  /** The URL without its user name and password. */
  readonly url: URL;
  readonly authorization: string | undefined;
  readonly proxy: URL | undefined;
  readonly body: string;
}

/**
 * Posts a value as JSON and returns the headers of the response. `fetch` is not used, because it refuses URLs with a
 * login and some ports, and tunnels plain HTTP through a proxy.
 * @throws Error if the response status is not 2xx, with a `refusal`. The message contains no credentials and no path.
 */
export async function postJson(target: HttpTarget, value: unknown): Promise<http.IncomingHttpHeaders> {
  const url = parseUrl(target.recipient, 'the recipient');
  const proxy = target.proxy === undefined ? undefined : parseUrl(target.proxy, 'the proxy');
  const authorization = authorizationOf(url, target.token);
  const secrets = [authorization?.replace(/^\w+ /, '') ?? '', proxy?.password ?? '', ...secretsOf(url)];
  secrets.push(...(target.secrets ?? []));
  if (target.endpoint !== undefined) url.pathname = pathEndingIn(target.endpoint, url.pathname);
  let request: JsonRequest = { url: withoutLogin(url), authorization, proxy, body: JSON.stringify(value) };
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const response = await post(request);
    const { statusCode: status = 0, headers } = response;
    const isRedirect = status >= 300 && status < 400;
    if (status >= 300 && !(isRedirect && headers.location)) {
      const error = new Error(`${status} ${excerptOf(await readStart(response), secrets)}`.trim());
      throw Object.assign(error, { refusal: refusalOf(status, headers) });
    }
    response.destroy();
    if (!isRedirect) return headers;
    request = redirected(request, status, headers.location ?? '');
    secrets.push(...secretsOf(request.url));
  }
  throw new Error(`the server redirected the request more than ${MAX_REDIRECTS} times`);
}

/** `Retry-After` is a number of seconds, or a date on the server's clock (RFC 9110, 10.2.3). */
function refusalOf(
  status: number,
  { 'retry-after': after = '', date = '' }: http.IncomingHttpHeaders,
): Refusal {
  const retryAfterMs = /^\d+$/.test(after)
    ? Math.min(Number(after) * 1000, Number.MAX_SAFE_INTEGER)
    : Date.parse(after) - (Date.parse(date) || Date.now());
  if (retryAfterMs > 0) return { retryAfterMs };
  return { isInvalid: INVALID_BODY.has(status), isUnavailable: UNAVAILABLE.has(status) };
}

function pathEndingIn(endpoint: string, path: string): string {
  const prefix = path.replace(/\/+$/, '');
  return prefix.endsWith(endpoint) ? prefix : `${prefix}${endpoint}`;
}

function parseUrl(text: string, subject: string, base?: URL): URL {
  const url = URL.canParse(text, base?.href) ? new URL(text, base) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    throw new Error(`${subject} is not a valid http:// or https:// URL`);
  return url;
}

function withoutLogin(url: URL): URL {
  return new URL(`${url.origin}${url.pathname}${url.search}`);
}

function authorizationOf({ username, password }: URL, token: string | undefined): string | undefined {
  if (username === '' && password === '') return token === undefined ? undefined : `Bearer ${token.trim()}`;
  if (token !== undefined) throw new Error('the attribute "token" cannot be used with a login in the URL');
  return `Basic ${Buffer.from(percentDecoded(`${username}:${password}`)).toString('base64')}`;
}

/** Returns the request that follows a redirect. Credentials are not passed on to another origin. */
function redirected(request: JsonRequest, status: number, location: string): JsonRequest {
  if (status !== 307 && status !== 308)
    throw new Error(`${status} redirect not followed: only 307 and 308 preserve a POST request`);
  const url = withoutLogin(parseUrl(location, 'the target of the redirect', request.url));
  if (request.url.protocol === 'https:' && url.protocol !== 'https:')
    throw new Error(`${status} redirect not followed: it leads from https:// to http://`);
  const authorization = url.origin === request.url.origin ? request.authorization : undefined;
  return { ...request, url, authorization };
}

/** Sends one request. It has no timeout of its own, because the daemon kills this program when the alert times out. */
function post({ url, authorization, proxy, body }: JsonRequest): Promise<http.IncomingMessage> {
  const headers = {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(body),
    'user-agent': 'holdfast',
    ...(authorization === undefined ? {} : { authorization }),
  };
  const options = { proxyEnv: { HTTP_PROXY: proxy?.href, HTTPS_PROXY: proxy?.href } };
  return new Promise((resolve, reject) => {
    const request =
      url.protocol === 'https:'
        ? https.request(url, { method: 'POST', headers, agent: new https.Agent(options) })
        : http.request(url, { method: 'POST', headers, agent: new http.Agent(options) });
    request.on('response', resolve).on('error', reject).end(body);
  });
}

async function readStart(response: http.IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk;
    if (text.length >= MAX_READ_CHARS) break;
  }
  return text;
}

/** Returns the parts of a URL that may authorize a request. */
function secretsOf({ password, pathname, search }: URL): string[] {
  const parts = `${pathname}${search}`.split(/[/?&=]/).filter((part) => part.length >= MIN_SECRET_PART_CHARS);
  return [password, pathname === '/' ? '' : pathname, search, ...parts];
}

/** Shortens an error response. Servers and proxies often quote the request in it, so the secrets are removed first. */
function excerptOf(response: string, secrets: readonly string[]): string {
  return secrets
    .flatMap((secret) => (secret === '' ? [] : [secret, percentDecoded(secret)]))
    .sort((a, b) => b.length - a.length)
    .reduce((text, secret) => text.replaceAll(secret, '...'), response)
    .trim()
    .slice(0, MAX_SHOWN_CHARS);
}
