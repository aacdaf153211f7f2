import { connect, type Socket } from 'node:net';

/** Maximum number of characters of an HTTP response searched for the status line. */
const STATUS_LINE_LENGTH = 64;

/** Address that a TCP or HTTP check connects to. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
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
