import { connect } from 'node:net';
import { parseHostPort } from './peer-address.ts';

export interface TcpProbe {
  /** `host:port` */
  readonly address: string;
  /** The source address. @default chosen by the operating system */
  readonly localAddress?: string | undefined;
  readonly withinMs: number;
}

/** Resolves to true once the host accepts a TCP connection, or to false after `withinMs`, never sooner. */
export function probeTcp({ address, localAddress, withinMs }: TcpProbe): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...parseHostPort(address), ...(localAddress ? { localAddress } : {}) });
    const finish = (isAccepted: boolean) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(isAccepted);
    };
    // After CPU starvation, timers fire before pending I/O events, so let a completed connect be handled first.
    const timer = setTimeout(() => setImmediate(() => finish(false)), withinMs);
    socket.once('connect', () => finish(true));
    // Errors also wait for the timeout, which paces a caller that retries while the host is unreachable.
    socket.on('error', () => undefined);
  });
}
