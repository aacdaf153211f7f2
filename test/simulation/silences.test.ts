// @module-tag system

import { runSilences } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

describe('L10: a silence within the tolerance harms nothing', () => {
  // In seed 170, a resource would move to a restarted daemon that seems idle.
  it.each([1, 2, 3, 4, 5, 6, 7, 170])('seed %i', { timeout: 60_000 }, (seed) => {
    expect(runSilences({ seed, computePolicy }).findings).toEqual([]);
  });
});
