import type { Server } from 'node:http';
import type { Socket } from 'node:net';

/** Connection limits per client address and in total. */
const MAX_PER_ADDRESS = 48;
const MAX_CONNECTIONS = 256;

/** Time limits for a client to send its headers and its whole request. Milliseconds. */
const DEFAULT_TIMEOUTS = { headersTimeout: 10_000, requestTimeout: 20_000 };

/**
 * Applies connection limits and timeouts, so that slow or numerous clients cannot starve others. Also works for a
 * server that does not listen itself but is handed its connections.
 */
export function limitConnections(server: Server, timeouts = DEFAULT_TIMEOUTS): void {
  const countByAddress = new Map<string, number>();
  let count = 0;
  Object.assign(server, {
    ...timeouts,
    keepAliveTimeout: 10_000,
    maxRequestsPerSocket: 1_000,
  });
  // Node enforces these timeouts only after `listening`, which a server that is handed its connections never emits.
  server.emit('listening');
  server.on('connection', (socket: Socket) => {
    const from = socket.remoteAddress ?? '';
    const taken = (countByAddress.get(from) ?? 0) + 1;
    if (taken > MAX_PER_ADDRESS || count >= MAX_CONNECTIONS) return void socket.destroy();
    count += 1;
    countByAddress.set(from, taken);
    socket.once('close', () => {
      count -= 1;
      const left = (countByAddress.get(from) ?? 1) - 1;
      if (left > 0) countByAddress.set(from, left);
      else countByAddress.delete(from);
    });
  });
}
