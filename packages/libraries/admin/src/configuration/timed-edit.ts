import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

const TRANSIENT = new Set(['NO_LEADER', 'TIMEOUT', 'NOT_CONNECTED']);
const RETRY_MS = 1000;

/** Returns true if a request is worth retrying after this error. A lost leader is replaced within seconds. */
export function isTransient(error: unknown): error is HoldfastError {
  return error instanceof HoldfastError && TRANSIENT.has(error.code);
}

/** Retries a request after transient errors until a deadline. @throws HoldfastError the last error */
export async function retryUntil<T>(deadlineMs: number, request: () => Promise<T>): Promise<T> {
  for (;;)
    try {
      return await request();
    } catch (error) {
      if (!isTransient(error) || Date.now() > deadlineMs) throw error;
      await sleep(RETRY_MS);
    }
}

/** Returns the time on which the nodes agree, in epoch milliseconds, or this host's if no daemon reports it. */
export async function clusterTimeMs(client: Pick<ControlClient, 'daemon'>): Promise<number> {
  return (await client.daemon().catch(() => undefined))?.clusterTimeMs ?? Date.now();
}

/** Formats a time for a rule's date expression. */
export function ruleDate(epochMs: number): string {
  return new Date(epochMs).toISOString().replace(/\.\d+Z$/, 'Z');
}
