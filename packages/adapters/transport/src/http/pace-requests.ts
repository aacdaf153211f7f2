import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { PacedConnection } from './paced-connection.ts';

/**
 * Makes an HTTP server take up at most one request in each turn of the event loop, from its connections in rotation.
 * Timers and peer messages are therefore handled between any two requests, however much the clients send (rule 25).
 * Call it directly after `createServer`. Later `connection` listeners get the socket itself.
 */
export function paceRequests(server: Server): void {
  const ready = new Set<PacedConnection>();
  let isScheduled = false;
  const schedule = (connection: PacedConnection): void => {
    ready.add(connection);
    if (!isScheduled) setImmediate(turn);
    isScheduled = true;
  };
  const turn = (): void => {
    for (const connection of ready) {
      ready.delete(connection);
      if (!connection.feed()) continue;
      // Feed a second slice in the same turn, so that a small request's body follows its head at once.
      if (connection.feed()) ready.add(connection);
      break;
    }
    isScheduled = ready.size > 0;
    if (isScheduled) setImmediate(turn);
  };
  // Node documents that these listeners take any duplex stream, but its types demand a socket.
  const parsers = server.listeners('connection') as ((connection: Duplex) => void)[];
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    const connection = new PacedConnection(socket, schedule);
    for (const parse of parsers) parse.call(server, connection);
    schedule(connection);
  });
  server.prependListener('request', (request: IncomingMessage, response: ServerResponse) => {
    const connection: Duplex = request.socket;
    if (connection instanceof PacedConnection) connection.track(request, response);
  });
}

/** The socket on which a request to a paced server arrived. */
export function socketOf(request: IncomingMessage): Socket {
  const connection: Duplex = request.socket;
  return connection instanceof PacedConnection ? connection.socket : request.socket;
}
