// @module-tag system

import { runOutages } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

describe('L7: the health and the incidents agree with the services', () => {
  // Together these seeds hold a start, a stop, a promotion, a demotion and a migration.
  // In seeds 174 and 287, the leader changes meanwhile.
  // In seed 9920690, a migration to a node that has just rejoined would hold up its probes, and so every start.
  // In seed 90127335, the backlog of a paused node would look like a one-way link.
  it.each([3, 6, 7, 8, 174, 287, 9920690, 90127335])('seed %i', (seed) => {
    expect(runOutages({ seed, computePolicy }).findings).toEqual([]);
  });
});
