import type { HistoryEvent, HistoryQuery } from '@holdfast/client';
import { expect, it } from 'vitest';
import { HistoryCache } from '../../src/server/history-cache.ts';

const DAY_MS = 86_400_000;
const NOW_MS = 100 * DAY_MS;
const outage = (atMs: number): HistoryEvent => ({
  id: `e${atMs}`,
  from: 'n1',
  level: 'info',
  event: 'outages-ended',
  message: '',
  atMs,
  fields: { outages: [{ resource: 'web', sinceMs: atMs - 1_000, untilMs: atMs }] },
});

it('reads the week once, and adds the outages of later reads of the day', async () => {
  const events = [outage(NOW_MS - 3 * DAY_MS), outage(NOW_MS - 5_000)];
  const queries: HistoryQuery[] = [];
  const history = async (query: HistoryQuery) => {
    queries.push(query);
    return {
      events: events.filter(({ atMs }) => atMs >= query.sinceMs),
      heard: [],
      unheard: [],
      isCut: false,
    };
  };
  const cache = new HistoryCache();
  for (const nowMs of [NOW_MS, NOW_MS + 600_000]) {
    events.push(outage(nowMs));
    await cache.readDay({ history }, nowMs);
    await cache.readWeek({ history }, nowMs);
  }
  expect(queries.filter(({ words }) => words)).toHaveLength(1);
  const { day, week, coverage } = cache.timeline(undefined, NOW_MS + 600_000);
  expect([day.downtime[0]?.totalMs, week.downtime[0]?.totalMs, coverage]).toEqual([3_000, 4_000, 'complete']);
});

it('does not report an unreadable history as free of downtime', async () => {
  const cache = new HistoryCache();
  await cache.readDay({ history: () => Promise.reject(new Error('denied')) }, NOW_MS);
  expect(cache.timeline(undefined, NOW_MS).coverage).toBe('unavailable');
});
