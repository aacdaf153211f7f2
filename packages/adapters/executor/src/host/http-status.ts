import type { RequestOptions } from 'node:http';

/** Node's default of 16 KiB is less than some applications send. */
const MAX_HEADER_BYTES = 256 * 1024;

/**
 * Sends a GET request on a new connection, and returns the status of the final response without reading its body.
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
    client
      .get(options, (response) => {
        response.destroy();
        resolve(response.statusCode ?? 0);
      })
      .on('error', reject)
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
