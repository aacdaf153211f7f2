// @module-tag soak

import { describe, expect, it } from 'vitest';
import { ALL_RULES, type ModelRules, searchTwoNodeModel } from './two-node-model.ts';

describe('an exhaustive search of the two-voter model', () => {
  it('S1, S3: finds no state with two instances, two sole voters or a lost write', () => {
    const { states, violation, steps } = searchTwoNodeModel();
    expect({ violation, steps }).toEqual({ violation: undefined, steps: [] });
    expect(states).toBeGreaterThan(1_000_000);
  });

  it.each(Object.keys(ALL_RULES) as (keyof ModelRules)[])('finds a violation without %s', (rule) => {
    const { violation, steps } = searchTwoNodeModel({ ...ALL_RULES, [rule]: false });
    expect(violation).toBeDefined();
    expect(steps.length).toBeLessThan(10);
  });
});
