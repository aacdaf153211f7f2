import { describe, expect, it } from 'vitest';
import { dueNow, nextTime } from '../src/drill-calendar.ts';

const AFTER = Date.parse('2026-03-20T12:00:00Z');

function next(when: string, zone = 'UTC', afterMs = AFTER): string | undefined {
  const found = nextTime(when, zone, afterMs);
  return found === undefined ? undefined : new Date(found).toISOString().slice(0, 16);
}

describe('the drill calendar', () => {
  it.each([
    ['first Sun 03:00', '2026-04-05T03:00'],
    ['the first Sunday at 3:00', '2026-04-05T03:00'],
    ['last fri 22:30', '2026-03-27T22:30'],
    ['Sundays 03:00', '2026-03-22T03:00'],
    ['daily 03:00', '2026-03-21T03:00'],
    ['every day 03:00', '2026-03-21T03:00'],
    ['daily at 3:00', '2026-03-21T03:00'],
    ['on Sunday at 3:00', '2026-03-22T03:00'],
    ['0 3 * * 0', '2026-03-22T03:00'],
    ['30 2 1 * *', '2026-04-01T02:30'],
    ['2026-12-24 03:00', '2026-12-24T03:00'],
    ['2020-12-24 03:00', undefined],
  ])('parses "%s"', (when, expected) => {
    expect(next(when)).toBe(expected);
  });

  it('uses the local time of the time zone, also across daylight saving changes', () => {
    expect(next('daily 03:30', 'Europe/Berlin')).toBe('2026-03-21T02:30');
    expect(next('daily 03:30', 'Europe/Berlin', Date.parse('2026-03-30T00:00:00Z'))).toBe('2026-03-30T01:30');
  });

  it('fires once when daylight saving time repeats or skips its hour', () => {
    const zone = 'Europe/Berlin';
    const times = (day: string) => {
      const first = nextTime('daily 02:30', zone, Date.parse(`${day}T12:00:00Z`)) ?? 0;
      return [first, nextTime('daily 02:30', zone, first) ?? 0].map((at) =>
        new Date(at).toISOString().slice(0, 16),
      );
    };
    expect(times('2026-10-24')).toEqual(['2026-10-25T00:30', '2026-10-26T01:30']);
    expect(times('2026-03-28')).toEqual(['2026-03-29T01:00', '2026-03-30T00:30']);
  });

  it('reports only one of many missed runs, and drops an entry that will not recur', () => {
    const nowMs = Date.parse('2026-03-20T12:07:00Z');
    const due = (when: string, handled: string) =>
      dueNow({ when, zone: 'UTC', handledMs: Date.parse(`${handled}:00Z`) }, nowMs);
    const missed = due('*/5 * * * *', '2026-03-19T12:00');
    expect(missed).toEqual({
      dueMs: Date.parse('2026-03-19T12:05:00Z'),
      isMissed: true,
      handledMs: Date.parse('2026-03-20T11:57:00Z'),
    });
    expect(due('*/5 * * * *', '2026-03-20T12:00')).toMatchObject({ isMissed: false });
    expect(due('*/5 * * * *', '2026-03-20T12:05')).toBeUndefined();
    expect(due('2026-03-20 12:06', '2026-03-20T12:00')).toMatchObject({ isMissed: false, handledMs: null });
  });

  it.each([
    ['sometimes', 'UTC', /invalid schedule "sometimes": expected a form such as/],
    ['first Sun', 'UTC', /invalid schedule "first Sun": expected a form such as/],
    ['first Sun 25:00', 'UTC', /invalid schedule "first Sun 25:00"/],
    ['daily 03:00', 'Berlin', /unknown time zone "Berlin"/],
  ])('rejects "%s" in %s with a reason', (when, zone, problem) => {
    expect(() => next(when, zone)).toThrow(problem);
  });
});
