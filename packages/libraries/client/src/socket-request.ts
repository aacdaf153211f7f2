import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { HoldfastError } from '@holdfast/model';

export interface SocketRequestOptions {
  readonly socketPath: string;
  readonly method: string;
  /** The request path, including the query string. */
  readonly path: string;
  readonly body?: unknown;
  readonly token?: string | undefined;
  /** Timeout until the response headers arrive. */
  readonly timeoutMs: number;
  /** Called once when `timeoutMs` has passed. Returns the total timeout, and must not reject. */
  readonly extendTimeout?: (() => Promise<number>) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Sends one HTTP request over a Unix socket and resolves when the response headers arrive.
 * @throws HoldfastError NOT_CONNECTED if no daemon is listening, TIMEOUT if it does not respond, or the signal's reason
 * if the caller aborts
 */
export function socketRequest(options: SocketRequestOptions): Promise<IncomingMessage> {
  const { signal, timeoutMs } = options;
  return new Promise((resolve, reject) => {
    if (signal?.aborted) throw signal.reason;
    const body = options.body === undefined ? undefined : JSON.stringify(options.body);
    const outgoing: ClientRequest = request({
      method: options.method,
      path: options.path,
      // Without an agent and a host name, Node does not compile its pattern for IPv6 addresses, which takes 5 ms.
      createConnection: () => connect({ path: options.socketPath }),
      setHost: false,
      headers: {
        host: 'holdfast',
        ...(options.token === undefined ? {} : { authorization: `Bearer ${options.token}` }),
        ...(body === undefined
          ? {}
          : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) }),
      },
    });
    const expire = (totalMs: number): void => {
      const operation = `${options.method} ${options.path}`;
      const problem = 'the daemon accepted the connection but did not respond';
      outgoing.destroy(new HoldfastError('TIMEOUT', { operation, timeoutMs: totalMs, problem }));
    };
    let isSettled = false;
    let timer: NodeJS.Timeout = setTimeout(async () => {
      const totalMs = (await options.extendTimeout?.()) ?? timeoutMs;
      if (isSettled) return;
      if (totalMs > timeoutMs) timer = setTimeout(() => expire(totalMs), totalMs - timeoutMs);
      else expire(timeoutMs);
    }, timeoutMs);
    const onAbort = (): void => void outgoing.destroy(asError(signal?.reason));
    signal?.addEventListener('abort', onAbort, { once: true });
    const settle = (): void => {
      isSettled = true;
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
    };
    outgoing.once('response', (incoming) => {
      settle();
      resolve(incoming);
    });
    outgoing.on('error', (error) => {
      settle();
      reject(describeFailure(error, options, outgoing));
    });
    outgoing.end(body);
  });
}

/** Reads a response body. @throws HoldfastError REQUEST_INVALID above the limit, TIMEOUT if it stalls */
export function readBody(
  incoming: IncomingMessage,
  limitBytes: number,
  options: { readonly timeoutMs: number; readonly signal?: AbortSignal | undefined },
): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    const timer = setTimeout(() => {
      const problem = 'the response is incomplete';
      fail(
        new HoldfastError('TIMEOUT', {
          operation: 'reading the response',
          timeoutMs: options.timeoutMs,
          problem,
        }),
      );
    }, options.timeoutMs);
    const onAbort = (): void => fail(asError(options.signal?.reason));
    options.signal?.addEventListener('abort', onAbort, { once: true });
    const settle = (): void => {
      clearTimeout(timer);
      options.signal?.removeEventListener('abort', onAbort);
    };
    const fail = (error: Error): void => {
      settle();
      incoming.destroy();
      reject(error);
    };
    incoming.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > limitBytes)
        fail(new HoldfastError('REQUEST_INVALID', { problem: `the response exceeds ${limitBytes} bytes` }));
      else chunks.push(chunk);
    });
    incoming.on('end', () => {
      settle();
      resolve(Buffer.concat(chunks).toString('utf8'));
    });
    incoming.on('error', fail);
  });
}

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason ?? 'aborted'));
}

function describeFailure(error: Error, options: SocketRequestOptions, outgoing: ClientRequest): Error {
  if (error instanceof HoldfastError || error === options.signal?.reason) return error;
  const code = (error as NodeJS.ErrnoException).code ?? error.message;
  const socket = options.socketPath;
  const known: Record<string, string> = {
    ENOENT: 'the socket does not exist: the daemon has not been started, or uses another socket',
    ECONNREFUSED: 'connection refused: the daemon is not running',
    EACCES: 'permission denied: run as root or as a member of the group that owns the socket',
    EPERM: 'permission denied: run as root or as a member of the group that owns the socket',
    ENOTSOCK: 'the path is not a socket',
  };
  const lost = outgoing.reusedSocket || code === 'ECONNRESET' || code === 'EPIPE';
  const problem =
    known[code] ?? (lost ? 'the daemon closed the connection while processing the request' : code);
  return new HoldfastError('NOT_CONNECTED', { socket, problem, errno: code });
}
