import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { applyChange, changeBetween } from '../src/json-change.ts';

const overJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

/** Values from a small alphabet, so that two of them have much in common. */
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(null, 0, 1, 'a', 'b', true),
    fc.array(tie('value'), { maxLength: 5 }),
    fc.dictionary(
      fc.constantFrom('id', 'name', 'to', 'constructor', '__proto__'),
      fc.option(tie('value'), { nil: undefined }),
    ),
  ),
}));

test('a change that was sent as JSON turns any value into any other, and leaves the first as it was', async () => {
  const property = fc.property(value, value, (first, after) => {
    const before = overJson(first);
    const change = changeBetween(before, after);
    const result = change ? applyChange(before, overJson(change)) : before;
    expect(sorted(result)).toBe(sorted(after));
    expect(change === undefined).toBe(sorted(before) === sorted(after));
    expect(sorted(before)).toBe(sorted(first));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test('the size of a change does not depend on the elements that stay the same', () => {
  const sizeWith = (count: number) => {
    const before = Array.from({ length: count }, (_, at) => ({ name: `n${at}`, state: 'online' }));
    const after = before.map((each, at) => (at === 50 ? { ...each, state: 'fenced' } : each));
    return JSON.stringify(
      changeBetween(before, after.toSpliced(10, 1).toSpliced(20, 0, { name: 'new', state: '' })),
    ).length;
  };
  expect(sizeWith(900)).toBe(sizeWith(200));
});

test('a change that does not fit is refused', () => {
  expect(() => applyChange([1], { pieces: [{ at: 0, count: 2 }] })).toThrow('elements that exist');
  expect(() => applyChange([1], { fields: [] })).toThrow('only an object');
  expect(() => applyChange({}, { pieces: [] })).toThrow('only an array');
});

/** Prints a value with its fields in order. `toEqual` treats some of the field names above specially. */
function sorted(each: unknown): string {
  return JSON.stringify(each, (_name, part) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([one], [other]) => (one < other ? -1 : 1)))
      : part,
  );
}
