import { voter } from '@holdfast/consensus';
import { expect, test } from 'vitest';
import {
  afterFencing,
  afterLeave,
  boundAfter,
  goesOnWithout,
  type VoteOutlook,
} from '../src/status/vote-outlook.ts';

/** Votes of members of which a capital letter is a witness; `without` are not in contact. */
function outlook(names: string, { without = '', object = false } = {}): VoteOutlook {
  const all = [...names];
  return {
    voters: all.map((name) => voter(name, 1, name !== name.toLowerCase())),
    present: new Set(all.filter((name) => !without.includes(name))),
    claimants: object && all.length === 2 ? new Set(all) : undefined,
    nextClaimants: object ? new Set(all) : undefined,
    isFenceable: () => false,
  };
}

test('of two the witness object lets either go on, if both are there', () => {
  expect(goesOnWithout(outlook('ab'), 'a')).toBe(false);
  expect(goesOnWithout(outlook('ab', { object: true }), 'a')).toBe(true);
  expect(goesOnWithout(outlook('ab', { object: true, without: 'b' }), 'a')).toBe(false);
});

test.each([
  // Two are left: they need each other, unless an object decides between them.
  ['abc', {}, 'ab', 'ab'],
  ['abc', { object: true }, '', 'ab'],
  // The list of a witness and two keeps the vote of who leaves.
  ['abW', { object: true }, 'aW', 'aW'],
  ['abcd', {}, '', ''],
  ['abcde', {}, '', ''],
  // Whoever is left alone is not told so.
  ['ab', { object: true }, '', ''],
])('of %s with %o %s are bound by a leave, and %s by a fencing', (names, options, left, fenced) => {
  const now = outlook(names, options);
  const away = names.includes('W') ? 'b' : names.at(-1)!;
  expect(boundAfter(now, afterLeave(now, away)).join('')).toBe(left);
  expect(boundAfter(now, afterFencing(now, away)).join('')).toBe(fenced);
});
