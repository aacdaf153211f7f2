// @module-tag system

import { describe, expect, test } from 'vitest';
import { chaos } from './chaos.ts';

const SEEDS = Array.from({ length: 12 }, (_, index) => index + 1);

describe('random faults followed by a fault-free period', () => {
  test.each(SEEDS)('S1, S5, S6 and L1 hold with three nodes, seed %i', (seed) => {
    expect(chaos(seed, 3, 40_000).problems).toEqual([]);
  });

  test.each(SEEDS.slice(0, 4))('S1, S5, S6 and L1 hold with five nodes, seed %i', (seed) => {
    expect(chaos(seed, 5, 40_000).problems).toEqual([]);
  });
});
