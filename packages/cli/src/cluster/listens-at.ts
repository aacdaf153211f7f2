import { connect } from 'node:net';

/** Connection timeout, long enough for a running host behind a slow link. Milliseconds. */
const ANSWER_MS = 3_000;

/** Returns true if `HOST:PORT` accepts TCP connections. An IPv6 host is written in brackets. */
export function listensAt(address: string): Promise<boolean> {
  const at = address.lastIndexOf(':');
  const host = address.slice(0, at).replace(/^\[|\]$/g, '');
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(address.slice(at + 1)), timeout: ANSWER_MS });
    const end = (isThere: boolean): void => {
      socket.destroy();
      resolve(isThere);
    };
    socket.once('connect', () => end(true));
    socket.once('timeout', () => end(false));
    socket.once('error', () => end(false));
  });
}
