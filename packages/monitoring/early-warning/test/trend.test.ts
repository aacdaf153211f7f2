import { describe, expect, it } from 'vitest';
import { THRESHOLDS } from '../src/thresholds.ts';
import { type Outlook, Trend } from '../src/trend.ts';

const MINUTE_MS = 60_000;

/** Feeds one value per minute and returns the outlook after the last one. */
function feed(trend: Trend, values: readonly number[], fromMinute = 0): Outlook | undefined {
  let outlook: Outlook | undefined;
  for (const [at, value] of values.entries()) outlook = trend.add(value, (fromMinute + at) * MINUTE_MS);
  return outlook;
}

function rising(from: number, to: number, minutes: number): number[] {
  return Array.from({ length: minutes }, (_, at) => from + ((to - from) * at) / (minutes - 1));
}

describe('a trend', () => {
  it('estimates the time left until the limit', () => {
    const outlook = feed(new Trend(THRESHOLDS.agent), rising(0.1, 0.45, 60));
    // The value is 0.45 and rises by 0.35 per hour, so it reaches 1 in about 94 minutes.
    expect((outlook?.leftMs ?? 0) / MINUTE_MS).toBeGreaterThan(85);
    expect((outlook?.leftMs ?? 0) / MINUTE_MS).toBeLessThan(105);
  });

  it('causes no warning if growth is slow, usage is low, or only one minute was bad', () => {
    expect(feed(new Trend(THRESHOLDS.agent), rising(0.2, 0.21, 60))).toBeUndefined();
    expect(feed(new Trend(THRESHOLDS.agent), rising(0.01, 0.1, 60))).toBeUndefined();
    expect(feed(new Trend(THRESHOLDS.agent), [...Array(30).fill(0.1), 1])).toBeUndefined();
  });

  it('is not required for a warning near the limit, which clears when usage drops', () => {
    const trend = new Trend(THRESHOLDS.agent);
    expect(feed(trend, Array(10).fill(0.6))).toEqual({ ratio: 0.6 });
    expect(feed(trend, Array(60).fill(0.1), 10)).toBeUndefined();
  });

  it('that spans days is detected from hourly values', () => {
    const outlook = feed(new Trend(THRESHOLDS.disk), rising(0.7, 0.85, 24 * 60));
    expect((outlook?.leftMs ?? 0) / 3_600_000).toBeGreaterThan(20);
    expect((outlook?.leftMs ?? 0) / 3_600_000).toBeLessThan(28);
  });
});
