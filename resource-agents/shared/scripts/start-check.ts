import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { isShortage } from '@holdfast/protocol';

const RETRY_MS = 250;

/**
 * Starts the process of a health check, and waits for as long as the host is short of processes or memory. A check that
 * has not run must not change the result. @returns the process, or why it cannot be run
 */
export async function startCheck<T extends ChildProcess>(start: () => T): Promise<T | string> {
  for (; ; await sleep(RETRY_MS)) {
    try {
      const child = start();
      await once(child, 'spawn');
      return child;
    } catch (error) {
      if (!isShortage((error as NodeJS.ErrnoException).code)) return (error as Error).message;
    }
  }
}
