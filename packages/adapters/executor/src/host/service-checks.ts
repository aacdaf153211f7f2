import { connect, type Socket } from 'node:net';
import { unsafeForRoot } from './is-replaceable.ts';

/** Maximum number of characters of an HTTP response searched for the status line. */
const STATUS_LINE_LENGTH = 64;

/** The exit code of a shell for a program that it may not run. */
const CANNOT_EXECUTE = 126;

/** Address that a TCP or HTTP check connects to. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The checks of a service, as the parameters of its resource give them. */
export interface ServiceChecks {
  readonly ready_command?: string | undefined;
  readonly ready_tcp?: string | undefined;
  readonly ready_http?: string | undefined;
}

/** Runs a program with further environment variables. The code is undefined if the program did not exit by itself. */
export type CheckRunner = (
  file: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
) => Promise<{ readonly code?: number | null | undefined; readonly stderr: string }>;

/** Returns what is wrong with the values of the checks, or undefined if they are valid. */
export function invalidCheckIn({ ready_tcp, ready_http }: ServiceChecks): string | undefined {
  if (ready_tcp !== undefined && parseEndpoint(ready_tcp) === undefined)
    return `parameter ready_tcp: "${ready_tcp}" is not HOST:PORT`;
  if (ready_http !== undefined && !(URL.canParse(ready_http) && new URL(ready_http).protocol === 'http:'))
    return `parameter ready_http: "${ready_http}" is not an http:// URL`;
  return undefined;
}

/**
 * Runs valid checks in turn, and returns the problem of the first that fails.
 * @param run runs the command within `timeoutMs`
 */
export async function serviceProblem(
  { ready_command, ready_tcp, ready_http }: ServiceChecks,
  timeoutMs: number,
  run: CheckRunner,
): Promise<string | undefined> {
  if (ready_command !== undefined) {
    // The command is passed in the environment, or a check with `pgrep -f` would find its own shell.
    const env = { HOLDFAST_READY_COMMAND: ready_command };
    const { code, stderr } = await run('/bin/sh', ['-c', 'eval "$HOLDFAST_READY_COMMAND"'], env);
    if (code === undefined) return `the readiness command did not finish within ${timeoutMs} ms`;
    if (code !== 0) return `the readiness command exited with code ${code}: ${stderr.trim()}`;
  }
  const endpoint = ready_tcp === undefined ? undefined : parseEndpoint(ready_tcp);
  const problem = endpoint && (await checkTcp(endpoint, timeoutMs));
  if (problem !== undefined || ready_http === undefined) return problem;
  return checkHttp(new URL(ready_http), timeoutMs);
}

/** Returns the result that stands for a command which root must not run, unless the user has chosen root by name. */
export async function unsafeCheck({
  ready_command = '',
}: ServiceChecks): Promise<Awaited<ReturnType<CheckRunner>> | undefined> {
  const unsafe = await unsafeForRoot(ready_command);
  return unsafe ? { code: CANNOT_EXECUTE, stderr: `${unsafe}; correct that, or set ready_user` } : undefined;
}

/** Parses `host:port`, `[v6]:port`, `:port` or `port`. Returns undefined for anything else. */
export function parseEndpoint(text: string): Endpoint | undefined {
  const match = /^(?:\[([^\]]+)\]:|([^:]*):)?(\d{1,5})$/.exec(text.trim());
  const port = Number(match?.[3]);
  if (match === null || port < 1 || port > 65_535) return undefined;
  return { host: match[1] || match[2] || '127.0.0.1', port };
}

/** Opens a TCP connection. @returns the error, or undefined if the connection was accepted */
export async function checkTcp(endpoint: Endpoint, timeoutMs: number): Promise<string | undefined> {
  return withSocket(endpoint, timeoutMs, (socket, done) => {
    socket.once('connect', () => done(undefined));
  });
}

/** Sends an HTTP GET request. @returns the error, or undefined if the status is 200 to 399 */
export async function checkHttp(url: URL, timeoutMs: number): Promise<string | undefined> {
  const endpoint = { host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(url.port || 80) };
  // Use a raw socket, because loading an HTTP client would cost more than the rest of a monitor.
  return withSocket(endpoint, timeoutMs, (socket, done) => {
    let response = '';
    socket.setEncoding('latin1');
    socket.once('connect', () => {
      const path = `${url.pathname}${url.search}`;
      socket.write(
        `GET ${path} HTTP/1.1\r\nHost: ${url.host}\r\nUser-Agent: holdfast\r\nConnection: close\r\n\r\n`,
      );
    });
    socket.on('data', (text: string) => {
      response += text;
      const status = /^HTTP\/\d(?:\.\d)? (\d{3})/.exec(response)?.[1];
      if (status !== undefined) {
        done(
          Number(status) >= 200 && Number(status) < 400 ? undefined : `${url.href} returned status ${status}`,
        );
      } else if (response.length > STATUS_LINE_LENGTH) {
        done(`${url.href} did not return an HTTP response`);
      }
    });
    socket.once('end', () => done(`${url.href} closed the connection without a response`));
  });
}

function withSocket(
  { host, port }: Endpoint,
  timeoutMs: number,
  exchange: (socket: Socket, done: (problem: string | undefined) => void) => void,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const done = (problem: string | undefined) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(problem);
    };
    const timer = setTimeout(() => done(`${host}:${port} did not respond within ${timeoutMs} ms`), timeoutMs);
    socket.once('error', (error: NodeJS.ErrnoException) =>
      done(`${host}:${port}: ${error.code ?? error.message}`),
    );
    exchange(socket, done);
  });
}
