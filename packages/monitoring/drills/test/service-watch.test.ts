// @module-tag system

import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ServiceWatch } from '../src/service-watch.ts';

it('measures an outage from the first failed probe to the next response, even if probes hang', async () => {
  // The clock advances with each probe, so that late timers do not change the measurement.
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  let givenUp = 0;
  const watch = new ServiceWatch({
    question: async (signal) => {
      const isDown = nowMs >= 600 && nowMs < 1400;
      nowMs += 100;
      if (isDown) await setTimeout(60_000, undefined, { signal }).finally(() => givenUp++);
      return true;
    },
  });
  watch.start();
  await expect.poll(() => givenUp).toBe(8);
  await expect.poll(() => watch.isUpFor(300)).toBe(true);
  watch.stop();
  expect(watch.outages(0, Number.POSITIVE_INFINITY)).toEqual([800]);
  expect(watch.outages(performance.now(), Number.POSITIVE_INFINITY)).toEqual([]);
});

it('counts a service as responding even if each monitor takes longer than a second', async () => {
  const watch = new ServiceWatch({ question: () => setTimeout(1600, true), maxOpen: 1 });
  watch.start();
  await expect.poll(() => watch.isUpFor(500)).toBe(true);
  watch.stop();
});
