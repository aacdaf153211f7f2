import type { HistoryEvent, HistoryQuery } from '@holdfast/client';
import { expect, it } from 'vitest';
import { HistoryCache } from '../../src/server/history-cache.ts';
import { sampleStatus } from '../sample-status.ts';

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

it('asks only for new events, and for those of a node that has been missing', async () => {
  const MINUTE_MS = 60_000;
  const events = [outage(NOW_MS - 60 * MINUTE_MS)];
  const spans: number[] = [];
  const cache = new HistoryCache();
  const read = async (minute: number, unheard: string[]) => {
    const history = async ({ sinceMs, untilMs }: HistoryQuery) => {
      spans.push((untilMs - sinceMs) / MINUTE_MS);
      const heard = ['n1', 'n2'].filter((node) => !unheard.includes(node));
      return { events: events.filter(({ atMs }) => atMs >= sinceMs), heard, unheard, isCut: false };
    };
    return (await cache.readDay({ history }, NOW_MS + minute * MINUTE_MS))?.length;
  };
  expect([await read(0, []), await read(10, ['n2']), await read(20, ['n2'])]).toEqual([1, 1, 1]);
  events.push(outage(NOW_MS + 5 * MINUTE_MS));
  expect([await read(30, []), await read(31, [])]).toEqual([2, 2]);
  expect(spans).toEqual([24 * 60, 11, 11, 11, 31, 2]);
});

it('does not report an unreadable history as free of downtime', async () => {
  const cache = new HistoryCache();
  await cache.readDay({ history: () => Promise.reject(new Error('denied')) }, NOW_MS);
  expect(cache.timeline(undefined, NOW_MS).coverage).toBe('unavailable');
});

const downSince = (sinceMs: number) =>
  sampleStatus({ resources: sampleStatus().resources.map((web) => ({ ...web, nodes: [], sinceMs })) });

it('keeps an outage, and its zoom, when the quorum is lost', () => {
  const cache = new HistoryCache();
  cache.timeline(downSince(NOW_MS - 45_000), NOW_MS);
  const { outage: zoomed } = cache.timeline(sampleStatus({ quorate: false }), NOW_MS + 900_000);
  expect(zoomed?.downtime).toMatchObject([{ resource: 'web', totalMs: 45_000 }]);
});

it('replaces an outage that it has seen with the recorded one', async () => {
  const cache = new HistoryCache();
  cache.timeline(downSince(NOW_MS - 1_000), NOW_MS + 500);
  const history = async () => ({ events: [outage(NOW_MS)], heard: [], unheard: [], isCut: false });
  await cache.readDay({ history }, NOW_MS + 2_000);
  expect(cache.timeline(sampleStatus(), NOW_MS + 2_000).day.downtime[0]?.totalMs).toBe(1_000);
});

it('zooms to an outage until some minutes after its end', () => {
  const cache = new HistoryCache();
  expect(cache.timeline(sampleStatus(), NOW_MS).outage).toBeUndefined();
  expect(cache.timeline(downSince(NOW_MS - 45_000), NOW_MS).outage?.sinceMs).toBe(NOW_MS - 240_000);
  expect(cache.timeline(sampleStatus(), NOW_MS + 60_000).outage).toBeDefined();
  expect(cache.timeline(sampleStatus(), NOW_MS + 900_000).outage).toBeUndefined();
});
