import { runPlainFailures } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

describe('L9: the recovery from a plain failure waits for no grace period', () => {
  it.each([1, 2, 3, 4])('seed %i', { timeout: 60_000 }, (seed) => {
    const { findings, recoveries = [], fencings } = runPlainFailures({ seed, computePolicy });
    expect(findings).toEqual([]);
    expect(recoveries.filter(({ role }) => role === 'leader')).toHaveLength(2);
    expect(fencings).toBe(recoveries.length);
  });
});
