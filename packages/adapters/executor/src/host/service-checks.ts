import { connect } from 'node:net';
import { unescape as percentDecode } from 'node:querystring';
import { urlToHttpOptions } from 'node:url';
import { httpProblem, httpStatus } from './http-status.ts';
import { unsafeForRoot } from './is-replaceable.ts';

/** A check that has less time than this may fail although the service is healthy. */
export const LAST_ATTEMPT_MS = 1000;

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
  if (ready_http !== undefined && !/^https?:$/.test(URL.parse(ready_http)?.protocol ?? ''))
    return `parameter ready_http: "${ready_http}" is not an http:// or https:// URL`;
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

/**
 * Chooses the problem that explains a failed start. The last attempts have so little time that they hide the cause.
 * @param availableMs the time that the operation had left when the latest attempt began
 */
export function problemToReport(earlier: string | undefined, latest: string, availableMs: number): string {
  return availableMs < LAST_ATTEMPT_MS ? (earlier ?? latest) : latest;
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
export function checkTcp({ host, port }: Endpoint, timeoutMs: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port }, () => done(undefined));
    const done = (problem: string | undefined) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(problem);
    };
    const timer = setTimeout(() => done(`${host}:${port} did not respond within ${timeoutMs} ms`), timeoutMs);
    socket.once('error', (error: NodeJS.ErrnoException) =>
      done(`${host}:${port}: ${error.code ?? error.message}`),
    );
  });
}

/** Sends an HTTP GET request. @returns the error, or undefined if the status is 200 to 399 */
export async function checkHttp(url: URL, timeoutMs: number): Promise<string | undefined> {
  const withoutLogin = `${url.origin}${url.pathname}${url.search}`;
  // Unlike the decoder of `urlToHttpOptions`, this one takes a lone percent sign as it stands.
  const auth = url.username && percentDecode(`${url.username}:${url.password}`);
  const target = { ...urlToHttpOptions(new URL(withoutLogin)), auth };
  try {
    const status = await httpStatus(target, AbortSignal.timeout(Math.ceil(timeoutMs)));
    return status >= 200 && status < 400 ? undefined : `${withoutLogin} returned status ${status}`;
  } catch (error) {
    return `${withoutLogin} ${httpProblem(error, timeoutMs)}`;
  }
}
