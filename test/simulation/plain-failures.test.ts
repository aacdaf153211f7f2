// @module-tag system

import { runPlainFailures } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

describe('L9: the recovery from a plain failure waits for no grace period', () => {
  // In seed 930209, the notice that a grant is committed overtakes the grant itself.
  it.each([1, 2, 3, 930209])('seed %i', (seed) => {
    const { findings, recoveries = [], fencings } = runPlainFailures({ seed, computePolicy });
    expect(findings).toEqual([]);
    expect(recoveries.filter(({ role }) => role === 'leader')).toHaveLength(2);
    expect(fencings).toBe(recoveries.length);
  });
});
