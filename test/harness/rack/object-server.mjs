/**
 * A minimal object store on the given address and port. `If-None-Match: *` rejects an existing object. A line on
 * standard input sets the milliseconds that each further request takes.
 */
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const [address, port] = process.argv.slice(2);
const objects = new Map();
let latencyMs = 0;

createInterface({ input: process.stdin }).on('line', (line) => {
  latencyMs = Number(line);
});

createServer(async (request, response) => {
  const chunks = [];
  for await (const chunk of request) chunks.push(chunk);
  if (latencyMs > 0) await sleep(latencyMs);
  const known = objects.get(request.url);
  if (request.method === 'PUT') {
    const isRefused = known !== undefined && request.headers['if-none-match'] === '*';
    if (!isRefused) objects.set(request.url, Buffer.concat(chunks));
    response.writeHead(isRefused ? 412 : 200).end();
  } else if (request.method === 'DELETE') {
    // `DELETE /` simulates a lifecycle rule that expires all objects.
    if (request.url === '/') objects.clear();
    objects.delete(request.url);
    response.writeHead(204).end();
  } else response.writeHead(known === undefined ? 404 : 200).end(known);
}).listen(Number(port), address, () => console.log('listening'));
