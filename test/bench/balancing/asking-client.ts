/**
 * An HTTP client that requests a URL at a fixed rate, each time on a new connection, until it is killed. It prints a
 * line per request: the start time (epoch milliseconds), the duration (milliseconds), and `ok` or the error.
 *
 *   node asking-client.ts URL REQUESTS_PER_SECOND
 */
import { get } from 'node:http';

const TIMEOUT_MS = 5000;
const [url = '', rate = ''] = process.argv.slice(2);

function sendRequest(): void {
  const startMs = Date.now();
  let isReported = false;
  const report = (result: string) => {
    if (!isReported) process.stdout.write(`${startMs} ${Date.now() - startMs} ${result}\n`);
    isReported = true;
  };
  const request = get(url, { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => {
    response.resume();
    response.once('end', () => report(response.statusCode === 200 ? 'ok' : `status-${response.statusCode}`));
    response.once('error', (error: NodeJS.ErrnoException) => report(error.code ?? error.name));
  });
  request.once('error', (error: NodeJS.ErrnoException) => report(error.code ?? error.name));
}

setInterval(sendRequest, 1000 / Number(rate));
