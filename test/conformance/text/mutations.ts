import * as fc from 'fast-check';
import { oddText } from './odd-text.ts';

/** Values at the limits of number types, and names that every object inherits. */
const EDGES = [
  ...['0', '-1', '255', '65536', '4294967296', '9007199254740993', '1e999', '9'.repeat(400)],
  ...['constructor', '__proto__', 'toString', 'null', '[]', '{}', '{"toString":0}'],
];
/** Enough repetitions to overflow the stack of a recursive parser, or to show exponential time. */
const REPETITIONS = [2, 40, 10_000];

/** Replaces, deletes or repeats up to three runs of the pieces of a valid input, and sometimes cuts it off. */
function mutated<T>(pieces: readonly T[], other: fc.Arbitrary<T>): fc.Arbitrary<T[]> {
  const at = fc.noBias(fc.nat(pieces.length - 1));
  const edit = fc.oneof(
    { weight: 6, arbitrary: fc.record({ at, length: fc.nat(1), insert: other }) },
    { weight: 2, arbitrary: fc.record({ at, length: fc.nat(4), times: fc.constant(0) }) },
    { weight: 1, arbitrary: fc.record({ at, length: fc.nat(4), times: fc.constantFrom(...REPETITIONS) }) },
  );
  const end = fc.oneof(at, { arbitrary: fc.constant(undefined), weight: 6 });
  return fc.tuple(fc.array(edit, { minLength: 1, maxLength: 3 }), end).map(([edits, last]) =>
    edits
      .toSorted((one, next) => next.at - one.at)
      .reduce(
        (result, each) => {
          const run = pieces.slice(each.at, each.at + each.length);
          const middle = 'insert' in each ? [each.insert] : Array<T[]>(each.times).fill(run).flat(1);
          return [...result.slice(0, each.at), ...(middle as T[]), ...result.slice(each.at + each.length)];
        },
        pieces.slice(0, last),
      ),
  );
}

/** Mutates a valid text by words and signs. */
export function mutatedText(valid: string): fc.Arbitrary<string> {
  const words = valid.match(/\w+|\W/g) ?? [];
  const other = fc.oneof(oddText, fc.constantFrom(...EDGES), fc.constantFrom(...words));
  return mutated(words, other).map((each) => each.join(''));
}

/** Mutates valid bytes. */
export function mutatedBytes(valid: Uint8Array): fc.Arbitrary<Buffer> {
  const other = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 127, 128, 255));
  return mutated([...valid], other).map((each) => Buffer.from(each));
}
