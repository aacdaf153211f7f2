// @module-tag soak

import { describe, expect, it } from 'vitest';
import { searchWitnessModel } from './witness-object-model.ts';

const SOUND = { markers: true, atomic: true, deletes: false, restores: false };

describe('every interleaving of two claims on a witness object', () => {
  it('has at most one winner, even if objects are deleted and a create is not atomic', () => {
    const { states, winners, splitBrain } = searchWitnessModel({ ...SOUND, atomic: false, deletes: true });
    expect({ winners, splitBrain }).toEqual({ winners: ['n1', 'n2'], splitBrain: undefined });
    expect(states).toBeGreaterThan(10_000);
  });

  it('needs no markers in a correct object store', () => {
    expect(searchWitnessModel({ ...SOUND, markers: false }).splitBrain).toBeUndefined();
  });

  it.each([
    ['without markers if objects are deleted', { markers: false, deletes: true }],
    ['without markers if a create is not atomic', { markers: false, atomic: false }],
    ['if the object store is restored from a backup, which docs/safety.md rules out', { restores: true }],
  ])('has two winners %s', (_, changes) => {
    expect(searchWitnessModel({ ...SOUND, ...changes }).splitBrain).toBeDefined();
  });
});
