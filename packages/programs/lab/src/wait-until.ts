import { setTimeout as sleep } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';

export interface WaitOptions {
  /** Name of the awaited operation, for the timeout error. */
  readonly operation: string;
  readonly timeoutMs: number;
  /** @default 50 */
  readonly intervalMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Polls until the callback returns a value. An exception counts as "not yet", and the last one becomes the reason in
 * the timeout error. @throws HoldfastError TIMEOUT
 */
export async function waitUntil<T>(
  options: WaitOptions,
  poll: () => Promise<T | undefined> | T | undefined,
): Promise<T> {
  const deadlineMs = performance.now() + options.timeoutMs;
  let problem = 'the expected state was not reached';
  while (performance.now() < deadlineMs) {
    options.signal?.throwIfAborted();
    try {
      const result = await poll();
      if (result !== undefined) return result;
    } catch (error) {
      problem = error instanceof Error ? error.message : String(error);
    }
    await sleep(options.intervalMs ?? 50);
  }
  throw new HoldfastError('TIMEOUT', { operation: options.operation, timeoutMs: options.timeoutMs, problem });
}
