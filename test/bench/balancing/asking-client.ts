/**
 * An HTTP client that requests a URL at a fixed rate, each time on a new connection, until it is killed. It prints a
 * line per request: the start time (epoch milliseconds), the duration (milliseconds), and `ok` or the error.
 *
 *   node asking-client.ts URL REQUESTS_PER_SECOND
 */
import { get } from 'node:http';

const TIMEOUT_MS = 5000;
const [url = '', rate = ''] = process.argv.slice(2);

function ask(): void {
  const startMs = Date.now();
  let isSaid = false;
  const say = (result: string) => {
    if (!isSaid) process.stdout.write(`${startMs} ${Date.now() - startMs} ${result}\n`);
    isSaid = true;
  };
  const request = get(url, { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => {
    response.resume();
    response.once('end', () => say(response.statusCode === 200 ? 'ok' : `status-${response.statusCode}`));
    response.once('error', (error: NodeJS.ErrnoException) => say(error.code ?? error.name));
  });
  request.once('error', (error: NodeJS.ErrnoException) => say(error.code ?? error.name));
}

setInterval(ask, 1000 / Number(rate));
