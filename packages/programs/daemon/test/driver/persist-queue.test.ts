import type { Store } from '@holdfast/ports';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { PersistQueue } from '../../src/driver/persist-queue.ts';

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

test('a disk that stalls for a day is no failure, and collects only the newest value of each record', async () => {
  const { ends: completions, store } = slowStore();
  const write = vi.spyOn(store, 'write');
  const persisted: number[] = [];
  const failures: unknown[] = [];
  const queue = new PersistQueue({
    store,
    onPersisted: (token) => persisted.push(token),
    onFailure: (error) => failures.push(error),
  });
  for (let hour = 1; hour <= 24; hour++) {
    queue.add(hour, [{ op: 'put', key: 'a', value: hour }]);
    await vi.advanceTimersByTimeAsync(3_600_000);
  }
  expect([persisted, failures]).toEqual([[], []]);
  for (const _ of [1, 2]) {
    completions.shift()?.();
    await vi.advanceTimersByTimeAsync(0);
  }
  expect(write.mock.calls.map(([batch]) => batch)).toEqual(
    [1, 24].map((value) => [{ op: 'put', key: 'a', value }]),
  );
  expect(persisted).toHaveLength(24);
});
