import type { Incident } from '@holdfast/protocol';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type AlertEvent, incidentAlert, nodeAlert } from '../src/alert-event.ts';
import { DeliveryQueue } from '../src/delivery-queue.ts';
import type { Refusal } from '../src/program/message.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const event = (id: string): AlertEvent => ({ id, ...nodeAlert('n1', 'lost', Date.now()) });

/** A queue whose recipient takes a second for each batch, and fails whenever `refuse` returns something. */
function recipient(refuse: (ids: string[]) => Refusal | undefined, batchSize = 1) {
  const state = { refuse, accepted: [] as string[], attemptsMs: [] as number[] };
  const queue = new DeliveryQueue({
    deliver: async (events, { onRefused }) => {
      const ids = events.map(({ id }) => id);
      const refusal = state.refuse(ids);
      state.attemptsMs.push(performance.now());
      await new Promise((resolve) => setTimeout(resolve, 1000));
      if (refusal) onRefused(refusal);
      else state.accepted.push(...ids);
      return refusal && 'refused';
    },
    batchSize,
    wallMs: Date.now,
    ...{ onDelivered: vi.fn(), onSettled: vi.fn(), onError: vi.fn(), onGivenUp: vi.fn() },
  });
  return Object.assign(state, { queue });
}

test.each([20, 100, 540, 2000])(
  'after an outage of %i s, the queue arrives in order within a minute, and the error lasts until then',
  async (seconds) => {
    const to = recipient(() => ({ isUnavailable: true }));
    for (const id of ['a', 'b', 'c']) to.queue.push(event(id));
    await pass(seconds);
    to.refuse = () => undefined;
    to.queue.push(event('d'));
    for (let second = 0; second < 60; second++) {
      expect(to.queue.error).toBe(to.accepted.length < 4 ? 'refused' : undefined);
      await pass(1);
    }
    expect(to.accepted).toEqual(['a', 'b', 'c', 'd']);
  },
);

test.each([
  [20_000, 21_000],
  [3_600_000, 51_000],
])('Retry-After of %i ms delays the next attempt, even if events arrive', async (retryAfterMs, gapMs) => {
  const to = recipient(() => ({ retryAfterMs }));
  to.queue.push(event('a'));
  await pass(5);
  to.refuse = () => undefined;
  to.queue.push(event('b'));
  await pass(55);
  expect(to.attemptsMs[1]! - to.attemptsMs[0]!).toBe(gapMs);
  expect(to.accepted).toEqual(['a', 'b']);
});

test.each([1, 100])('an invalid event is dropped and delays no other (batches of %i)', async (batchSize) => {
  const to = recipient((ids) => (ids.includes('bad') ? { isInvalid: true } : undefined), batchSize);
  for (const id of ['a', 'bad', 'b', 'c']) to.queue.push(event(id));
  await pass(5);
  expect(to.accepted).toEqual(['a', 'b', 'c']);
  expect(to.queue.givenUp?.count).toBe(1);
});

test('events that fail without a reason do not block the others', async () => {
  const to = recipient(([id]) => (id?.startsWith('bad') ? {} : undefined));
  for (const id of ['bad1', 'bad2', 'bad3', 'a']) to.queue.push(event(id));
  await pass(20);
  expect(to.accepted).toEqual(['a']);
});

test.each([{}, { isInvalid: true }])('a "resolved" outlasts a day of failures (%j)', async (refusal) => {
  const to = recipient(() => refusal);
  to.queue.push(incidentAlert({ id: 'i1', sinceMs: 1, resolvedMs: 2 } as Incident, 'resolved', 'n1'));
  await pass(24 * 3600);
  to.refuse = () => undefined;
  await pass(301);
  expect(to.accepted).toEqual(['i1-resolved']);
});
