import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { DEFAULT_SOCKET } from '@holdfast/client';

interface AwaitStartOptions {
  /**
   * Whether to wait. An installed daemon's socket directory exists only while the daemon should be running. @default
   * true for the default socket
   */
  readonly isInstalled?: boolean;
  /** @default 5000 */
  readonly longestMs?: number;
}

const POLL_MS = 50;

/** Waits for the socket of an installed daemon, because `systemctl restart` returns before the socket exists. */
export function awaitStart(
  socketPath: string,
  { isInstalled = socketPath === DEFAULT_SOCKET, longestMs = 5_000 }: AwaitStartOptions = {},
): void {
  const untilMs = performance.now() + longestMs;
  const isStarting = (): boolean => !existsSync(socketPath) && existsSync(dirname(socketPath));
  while (isInstalled && isStarting() && performance.now() < untilMs)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
}
