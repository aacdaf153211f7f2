import { describe, expect, it } from 'vitest';
import { MEASURED } from '../../src/early-warning/measured.ts';
import { type Outlook, Trend } from '../../src/early-warning/trend.ts';

const MINUTE_MS = 60_000;

/** Feeds one value a minute; returns what is told after the last. */
function told(trend: Trend, values: readonly number[], fromMinute = 0): Outlook | undefined {
  let outlook: Outlook | undefined;
  for (const [at, value] of values.entries()) outlook = trend.take(value, (fromMinute + at) * MINUTE_MS);
  return outlook;
}

function rising(from: number, to: number, minutes: number): number[] {
  return Array.from({ length: minutes }, (_, at) => from + ((to - from) * at) / (minutes - 1));
}

describe('a trend', () => {
  it('tells how much time is left', () => {
    const outlook = told(new Trend(MEASURED.agent), rising(0.1, 0.45, 60));
    // From 0.45 at 0.35 an hour.
    expect((outlook?.leftMs ?? 0) / MINUTE_MS).toBeGreaterThan(85);
    expect((outlook?.leftMs ?? 0) / MINUTE_MS).toBeLessThan(105);
  });

  it('is none where it would take too long, where little is used, and after one bad minute', () => {
    expect(told(new Trend(MEASURED.agent), rising(0.2, 0.21, 60))).toBeUndefined();
    expect(told(new Trend(MEASURED.agent), rising(0.01, 0.1, 60))).toBeUndefined();
    expect(told(new Trend(MEASURED.agent), [...Array(30).fill(0.1), 1])).toBeUndefined();
  });

  it('is not needed near the limit, and the warning ends when that is over', () => {
    const trend = new Trend(MEASURED.agent);
    expect(told(trend, Array(10).fill(0.6))).toEqual({ part: 0.6 });
    expect(told(trend, Array(60).fill(0.1), 10)).toBeUndefined();
  });

  it('of days is seen by the hour', () => {
    const outlook = told(new Trend(MEASURED.disk), rising(0.7, 0.85, 24 * 60));
    expect((outlook?.leftMs ?? 0) / 3_600_000).toBeGreaterThan(20);
    expect((outlook?.leftMs ?? 0) / 3_600_000).toBeLessThan(28);
  });
});
