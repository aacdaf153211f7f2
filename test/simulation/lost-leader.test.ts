// @module-tag system

import { describe, expect, it } from 'vitest';
import { type ElectionConditions, loseLeader } from './lost-leader.ts';

const SEEDS = Array.from({ length: 15 }, (_, at) => at + 1);

/** Detection takes 1000 ms; see packages/core/node/README.md for the formula. */
const CASES: readonly (readonly [string, ElectionConditions, number])[] = [
  ['without other faults', {}, 1100],
  ['with a quarter of the messages lost', { loss: 0.25 }, 2000],
  ['with disks that take 200 ms', { diskMs: 200 }, 3500],
  ['with nodes that get half of the CPU time, on lossy links', { loss: 0.1, starveMs: 50, diskMs: 30 }, 2000],
];

describe('a majority that loses its leader', () => {
  it.each(CASES)('%s keeps running and soon elects a new leader', (_, conditions, boundMs) => {
    const outcomes = SEEDS.map((seed) => loseLeader(seed, conditions));
    expect(outcomes.flatMap(({ findings }) => findings)).toEqual([]);
    expect(Math.max(...outcomes.map(({ electedMs }) => electedMs))).toBeLessThan(boundMs);
  });
});
