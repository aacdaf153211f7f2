import { connect } from 'node:net';

/** Connection timeout, long enough for a running host behind a slow link. Milliseconds. */
const CONNECT_TIMEOUT_MS = 3_000;

/** Returns true if `HOST:PORT` accepts TCP connections. An IPv6 host is written in brackets. */
export function acceptsConnections(address: string): Promise<boolean> {
  const at = address.lastIndexOf(':');
  const host = address.slice(0, at).replace(/^\[|\]$/g, '');
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(address.slice(at + 1)), timeout: CONNECT_TIMEOUT_MS });
    const finish = (isListening: boolean): void => {
      socket.destroy();
      resolve(isListening);
    };
    socket.once('connect', () => finish(true));
    socket.once('timeout', () => finish(false));
    socket.once('error', () => finish(false));
  });
}
