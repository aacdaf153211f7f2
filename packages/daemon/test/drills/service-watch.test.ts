import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ServiceWatch } from '../../src/drills/service-watch.ts';

it('measures a silence from the first question in vain to the next answer, over questions that hang', async () => {
  let isDown = false;
  const watch = new ServiceWatch({
    question: async (signal) => {
      if (isDown) await setTimeout(5000, undefined, { signal });
      return true;
    },
  });
  const beganMs = performance.now();
  watch.start();
  await setTimeout(600);
  expect(watch.answersFor(300)).toBe(true);
  isDown = true;
  await setTimeout(800);
  isDown = false;
  await setTimeout(1600);
  watch.stop();
  const silences = watch.silences(beganMs, Number.POSITIVE_INFINITY);
  expect(silences.length).toBe(1);
  expect(silences[0]).toBeGreaterThan(500);
  expect(silences[0]).toBeLessThan(1300);
  expect(watch.silences(performance.now(), Number.POSITIVE_INFINITY)).toEqual([]);
});

it('counts a service as answering although each of its monitors takes longer than a second', async () => {
  const watch = new ServiceWatch({ question: () => setTimeout(1600, true), mostOpen: 1 });
  watch.start();
  await expect.poll(() => watch.answersFor(500)).toBe(true);
  watch.stop();
});
