import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import type { ControlClientOptions } from './client-options.ts';

/** Pause before a repetition, because a deposed leader refuses at once. */
const PAUSE_MS = 100;

/** Repeats a request for as long as the daemon says that this is safe and that a leader is expected. */
export async function awaitElection<T>(
  send: () => Promise<T>,
  { timeoutMs, onWait }: NonNullable<ControlClientOptions['awaitElection']>,
): Promise<T> {
  const untilMs = performance.now() + timeoutMs;
  for (;;) {
    const sentMs = performance.now();
    try {
      return await send();
    } catch (error) {
      const isPending = error instanceof HoldfastError && error.details.election === 'pending';
      // The daemon holds each attempt for a while, so one that would end too late is not begun.
      const tookMs = performance.now() - sentMs;
      if (!isPending || performance.now() + PAUSE_MS + tookMs > untilMs) throw error;
    }
    onWait?.();
    await setTimeout(PAUSE_MS);
  }
}
