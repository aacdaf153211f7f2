import { isShortage } from '@holdfast/protocol';

const RETRY_MS = 100;

/**
 * Repeats an attempt to start a program while the host is short of processes, memory or file descriptors.
 * @throws the error of the last attempt
 */
export async function retrySpawn<T>(waitMs: number, attempt: () => Promise<T>): Promise<T> {
  const endMs = performance.now() + waitMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!isShortage((error as NodeJS.ErrnoException).code) || performance.now() + RETRY_MS > endMs)
        throw error;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}
