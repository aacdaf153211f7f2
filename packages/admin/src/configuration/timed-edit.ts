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

/** Returns the leader's time in epoch milliseconds. Rules expire by that clock, even if it is wrong. */
export async function leaderNowMs(client: ControlClient): Promise<number> {
  const [{ leader }, { machines }] = await Promise.all([client.status(), client.machines([])]);
  return Date.now() + (machines.find(({ node }) => node === leader)?.clockAheadMs ?? 0);
}

/** Formats a time for a rule's date expression. */
export function ruleDate(epochMs: number): string {
  return new Date(epochMs).toISOString().replace(/\.\d+Z$/, 'Z');
}
