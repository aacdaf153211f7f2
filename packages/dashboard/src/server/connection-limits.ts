import type { Server } from 'node:http';
import type { Socket } from 'node:net';

/** Connection limits per client address and in total. */
const MOST_PER_ADDRESS = 48;
const MOST_CONNECTIONS = 256;

/** Time limits for a client to send its headers and its whole request. Milliseconds. */
const PATIENCE = { headersTimeout: 10_000, requestTimeout: 20_000 };

/**
 * Applies connection limits and timeouts, so that slow or numerous clients cannot starve others. Also works for a
 * server that does not listen itself but is handed its connections.
 */
export function guardServer(server: Server, patience = PATIENCE): void {
  const places = new Map<string, number>();
  let count = 0;
  Object.assign(server, {
    ...patience,
    keepAliveTimeout: 10_000,
    maxRequestsPerSocket: 1_000,
  });
  // Node enforces these timeouts only after the `listening` event.
  server.emit('listening');
  server.on('connection', (socket: Socket) => {
    const from = socket.remoteAddress ?? '';
    const taken = (places.get(from) ?? 0) + 1;
    if (taken > MOST_PER_ADDRESS || count >= MOST_CONNECTIONS) return void socket.destroy();
    count += 1;
    places.set(from, taken);
    socket.once('close', () => {
      count -= 1;
      const left = (places.get(from) ?? 1) - 1;
      if (left > 0) places.set(from, left);
      else places.delete(from);
    });
  });
}
