import type { RequestOptions } from 'node:http';

/** Node's default of 16 KiB is less than some applications send. */
const MAX_HEADER_BYTES = 256 * 1024;
/** A server logs an error if the connection closes before its body is sent, but a body may be endless. Milliseconds. */
const BODY_MS = 500;

/**
 * Sends a GET request on a new connection, and returns the status of the final response. Its body is discarded.
 * A certificate is not verified: services are checked at addresses that their certificates do not name, and a failover
 * would not cure one that has expired.
 */
export function httpStatus(target: RequestOptions, signal: AbortSignal): Promise<number> {
  return new Promise((resolve, reject) => {
    // Loaded here, because most processes that contain this module never send a request.
    const client = process.getBuiltinModule(target.protocol === 'https:' ? 'node:https' : 'node:http');
    const options = {
      ...target,
      headers: { 'user-agent': 'holdfast', connection: 'close', ...target.headers },
      agent: false,
      signal,
      rejectUnauthorized: false,
      maxHeaderSize: MAX_HEADER_BYTES,
      // Health pages that are shell scripts often end their lines without a carriage return.
      insecureHTTPParser: true,
    };
    let status: number | undefined;
    client
      .get(options, (response) => {
        status = response.statusCode ?? 0;
        const timer = setTimeout(() => response.destroy(), BODY_MS);
        response.resume().on('close', () => {
          clearTimeout(timer);
          resolve(response.statusCode ?? 0);
        });
      })
      .on('error', (error) => (status === undefined ? reject(error) : resolve(status)))
      .on('upgrade', (response, socket) => {
        socket.destroy();
        resolve(response.statusCode ?? 0);
      });
  });
}

/** Says why `httpStatus` has failed with a signal that aborts after `timeoutMs`, as the end of a sentence. */
export function httpProblem(error: unknown, timeoutMs: number): string {
  const { code, message, reason } = error as NodeJS.ErrnoException & { readonly reason?: string };
  if (code === 'ABORT_ERR') return `did not respond within ${timeoutMs} ms`;
  if (code === 'ECONNRESET') return 'closed the connection without a complete response';
  if (code?.startsWith('HPE_')) return `did not return an HTTP response: ${reason}`;
  return `could not be reached: ${code ?? message}`;
}
