import type { Store } from '@holdfast/ports';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { PersistQueue } from '../src/member/persist-queue.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** Returns a store whose writes complete only when the test resolves them. */
function slowStore() {
  const completions: (() => void)[] = [];
  const write = () => new Promise<void>((resolve) => completions.push(resolve));
  return { ends: completions, store: { write } as unknown as Store };
}

test('a disk that hangs for a minute delays the writes but does not fail them', async () => {
  const { ends: completions, store } = slowStore();
  const persisted: number[] = [];
  const failures: unknown[] = [];
  const queue = new PersistQueue({
    store,
    onPersisted: (token) => persisted.push(token),
    onFailure: (error) => failures.push(error),
  });
  for (const token of [1, 2]) {
    queue.add(token, []);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(persisted).toEqual(token === 1 ? [] : [1]);
    completions.shift()?.();
    await vi.advanceTimersByTimeAsync(0);
  }
  await vi.advanceTimersByTimeAsync(600_000);
  expect([persisted, failures]).toEqual([[1, 2], []]);
});

test('a write that never completes is reported as failed, once', async () => {
  const { ends: completions, store } = slowStore();
  const persisted: number[] = [];
  const failures: unknown[] = [];
  const queue = new PersistQueue({
    store,
    onPersisted: (token) => persisted.push(token),
    onFailure: (error) => failures.push(error),
  });
  queue.add(1, []);
  await vi.advanceTimersByTimeAsync(100_000);
  expect(failures).toMatchObject([{ code: 'STORE_WRITE_FAILED' }]);
  queue.add(2, []);
  completions.shift()?.();
  await vi.advanceTimersByTimeAsync(100_000);
  expect(failures).toHaveLength(1);
  expect(persisted).toEqual([]);
});
