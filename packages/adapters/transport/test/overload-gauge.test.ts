import { expect, test } from 'vitest';
import { OverloadGauge } from '../src/overload-gauge.ts';

test('a process is overloaded only while it needs a CPU for much of the time, and not if that is unknown', () => {
  const gauge = new OverloadGauge();
  const after = (atMs: number, busyMs: number) => {
    gauge.sample(atMs, busyMs);
    return gauge.isOverloaded;
  };
  expect([after(1000, 900), after(2000, 950), after(3000, 1700), after(4000, 1800)]).toEqual([
    false,
    false,
    true,
    false,
  ]);
  expect(after(5000, Number.NaN)).toBe(false);
});

test('a thread that computes without a pause is overloaded', () => {
  const gauge = new OverloadGauge();
  gauge.sample();
  for (const endMs = performance.now() + 500; performance.now() < endMs;);
  gauge.sample();
  expect(gauge.isOverloaded).toBe(true);
});
