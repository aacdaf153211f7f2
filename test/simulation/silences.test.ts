// @module-tag system

import { runSilences } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

describe('L10: a silence within the tolerance harms nothing', () => {
  // In seed 170, a resource would move to a restarted daemon that seems idle. In seed 9200051, the watchdog would
  // reset the survivor before it wins the S3 tiebreaker. In seed 9200125, two candidates would refuse each other.
  it.each([1, 2, 3, 4, 5, 170, 9200051, 9200125])('seed %i', (seed) => {
    expect(runSilences({ seed, computePolicy }).findings).toEqual([]);
  });
});
