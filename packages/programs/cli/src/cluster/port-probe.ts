import { connect } from 'node:net';
import { hostOfAddress, portOfAddress } from '@holdfast/model';

/** Connection timeout, long enough for a running host behind a slow link. Milliseconds. */
const CONNECT_TIMEOUT_MS = 3_000;

/** Returns true if `HOST:PORT` accepts TCP connections. An IPv6 host is written in brackets. */
export function acceptsConnections(address: string): Promise<boolean> {
  const [host, port] = [hostOfAddress(address), portOfAddress(address)];
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS });
    const finish = (isListening: boolean): void => {
      socket.destroy();
      resolve(isListening);
    };
    socket.once('connect', () => finish(true));
    socket.once('timeout', () => finish(false));
    socket.once('error', () => finish(false));
  });
}
