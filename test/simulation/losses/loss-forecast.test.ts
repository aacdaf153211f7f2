// @module-tag system

import { describe, expect, it } from 'vitest';
import { loseEachNode } from './lose-each-node.ts';

/** These seeds include non-voting nodes, a witness, a two-node cluster and clusters without fencing. */
const SEEDS = [1, 3, 5, 8, 11, 13, 44, 53, 61, 74];

/** Clusters of two and three nodes with services on n1 that can be recovered only after fencing. */
const FAR = [61, 74];

describe('the forecast for the loss of a node', () => {
  it.each(SEEDS)('matches the outcome in generated cluster %i', (seed) => {
    const { losses, findings } = loseEachNode(seed);
    expect(findings).toEqual([]);
    expect(losses.length).toBeGreaterThan(1);
    expect(losses.map(({ forecast }) => forecast)).toEqual(losses.map(({ outcome }) => outcome));
    expect(losses.map(({ asked }) => asked)).toEqual(losses.map(({ outcome }) => outcome));
  });

  it.each(FAR)('matches the outcome in cluster %i, where only n1 reaches the fence device', (seed) => {
    const { losses, findings } = loseEachNode(seed, 0, ['n2', 'n3']);
    expect(findings).toEqual([]);
    expect(losses.filter(({ unproven }) => unproven).map(({ member }) => member)).toEqual(['n1']);
    expect(losses.map(({ forecast }) => forecast)).toEqual(losses.map(({ outcome }) => outcome));
  });
});
