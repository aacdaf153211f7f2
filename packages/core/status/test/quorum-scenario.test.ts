import { voter } from '@holdfast/consensus';
import { expect, test } from 'vitest';
import {
  afterFencing,
  afterLeave,
  criticalVotersAfter,
  type QuorumScenario,
  survivesLossOf,
} from '../src/quorum-scenario.ts';

/** Returns a scenario with one voter per letter. A capital letter is a witness; `without` are unreachable. */
function scenario(names: string, { without = '', object = false } = {}): QuorumScenario {
  const all = [...names];
  return {
    voters: all.map((name) => voter(name, name !== name.toLowerCase())),
    present: new Set(all.filter((name) => !without.includes(name))),
    claimants: object && all.length === 2 ? new Set(all) : undefined,
    nextClaimants: object ? new Set(all) : undefined,
    isFenceable: () => false,
  };
}

test('a witness object lets either of two voters continue alone, if both are currently present', () => {
  expect(survivesLossOf(scenario('ab'), 'a')).toBe(false);
  expect(survivesLossOf(scenario('ab', { object: true }), 'a')).toBe(true);
  expect(survivesLossOf(scenario('ab', { object: true, without: 'b' }), 'a')).toBe(false);
});

test.each([
  // The two remaining voters need each other, unless a witness object breaks the tie.
  ['abc', {}, 'ab', 'ab'],
  ['abc', { object: true }, '', 'ab'],
  // With two nodes and a witness, a node that leaves keeps its vote.
  ['abW', { object: true }, 'aW', 'aW'],
  ['abcd', {}, '', ''],
  ['abcde', {}, '', ''],
  // A sole remaining voter is not listed as indispensable.
  ['ab', { object: true }, '', ''],
])(
  'of the voters %s with %o, "%s" are indispensable after one leaves and "%s" after one is fenced',
  (names, options, left, fenced) => {
    const now = scenario(names, options);
    const away = names.includes('W') ? 'b' : names.at(-1)!;
    expect(criticalVotersAfter(now, afterLeave(now, away)).join('')).toBe(left);
    expect(criticalVotersAfter(now, afterFencing(now, away)).join('')).toBe(fenced);
  },
);
