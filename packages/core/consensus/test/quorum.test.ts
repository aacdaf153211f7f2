import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  countVoters,
  isExactlyHalf,
  isMajority,
  majoritySize,
  majorityValue,
  makeNodes,
  tally,
  type Voter,
  voter,
} from '../src/index.ts';

fc.configureGlobal({ seed: 20_261_226 });

const voters = fc
  .integer({ min: 1, max: 9 })
  .map((length): Voter[] => Array.from({ length }, (_, at) => voter(`n${at}`)));
const votersAndTwoSets = voters.chain((list) => {
  const set = fc.subarray(list.map(({ name }) => name)).map((names) => new Set(names));
  return fc.tuple(fc.constant(list), set, set);
});

describe('quorum', () => {
  it('any two majorities intersect (rule 2)', async () => {
    await fc.assert(
      fc.property(votersAndTwoSets, ([list, one, other]) => {
        fc.pre(isMajority(list, (name) => one.has(name)) && isMajority(list, (name) => other.has(name)));
        expect([...one].some((name) => other.has(name))).toBe(true);
      }),
    );
  });

  it('majorities of two voter lists that differ by one vote intersect (rule 4)', async () => {
    await fc.assert(
      fc.property(votersAndTwoSets, fc.boolean(), ([list, one, other], joins) => {
        const larger = [...list, voter('new')];
        const inOther = (name: string) => other.has(name) || (name === 'new' && joins);
        fc.pre(isMajority(list, (name) => one.has(name)) && isMajority(larger, inOther));
        expect([...one].some((name) => other.has(name))).toBe(true);
      }),
    );
  });

  it('either a set is a majority, or its complement is, or it is exactly half', async () => {
    await fc.assert(
      fc.property(votersAndTwoSets, ([list, set]) => {
        const inside = isMajority(list, (name) => set.has(name));
        const outside = isMajority(list, (name) => !set.has(name));
        const half = isExactlyHalf(list, (name) => set.has(name));
        expect([inside, outside, half].filter(Boolean).length).toBe(1);
      }),
    );
  });

  it('tallies an election as won, lost or pending', async () => {
    await fc.assert(
      fc.property(votersAndTwoSets, ([list, yes, answered]) => {
        const vote = (name: string) => (yes.has(name) ? true : answered.has(name) ? false : undefined);
        const needed = majoritySize(list);
        const granted = countVoters(list, (name) => vote(name) === true);
        const refused = countVoters(list, (name) => vote(name) === false);
        const expected = granted >= needed ? 'won' : list.length - refused < needed ? 'lost' : 'pending';
        expect(tally(list, vote)).toBe(expected);
      }),
    );
  });

  it('finds the highest value that a majority has reached', async () => {
    await fc.assert(
      fc.property(
        voters,
        fc.array(fc.integer({ min: 0, max: 20 }), { minLength: 9, maxLength: 9 }),
        (list, values) => {
          const reached = (name: string) => values[Number(name.slice(1))] ?? 0;
          const value = majorityValue(list, reached);
          expect(isMajority(list, (name) => reached(name) >= value)).toBe(true);
          expect(isMajority(list, (name) => reached(name) > value)).toBe(false);
        },
      ),
    );
  });

  it('has no majority without voters', () => {
    expect(isMajority([], () => true)).toBe(false);
    expect(tally([], () => true)).toBe('lost');
    expect(majorityValue([], () => 1)).toBe(Number.NEGATIVE_INFINITY);
  });

  it('rejects a member list with a duplicate name or a weight other than 1', () => {
    expect(() => makeNodes([voter('a'), voter('a')])).toThrow('listed only once');
    expect(() => makeNodes([voter('a')], ['a'])).toThrow('listed only once');
    for (const weight of [0, 2])
      expect(() => makeNodes([{ ...voter('a'), weight }])).toThrow('exactly one vote');
    expect(makeNodes([voter('b'), voter('a')], ['d', 'c'])).toEqual(
      makeNodes([voter('a'), voter('b')], ['c', 'd']),
    );
  });
});
