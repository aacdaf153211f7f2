import { HoldfastError } from '@holdfast/model';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type KeepalivedStatement, parseKeepalived } from '../../src/keepalived/parse-keepalived.ts';

fc.configureGlobal({ seed: 20_261_226 });

const parse = (text: string): readonly KeepalivedStatement[] =>
  parseKeepalived({ name: 'n1', main: { name: 'conf', text } });

interface Tree {
  readonly words: readonly string[];
  readonly block: readonly Tree[] | undefined;
}

const bare = ({ words, block }: Tree | KeepalivedStatement): Tree => ({ words, block: block?.map(bare) });

/** Tokens without line breaks. They may contain spaces, quotes, braces and comment marks, which quoting preserves. */
const wordValue = fc.stringMatching(/^[ -~äß]{1,12}$/).filter((word) => !word.includes('$'));
const keyword = fc.stringMatching(/^[a-z_]{1,10}$/).filter((word) => !word.startsWith('include'));
const { tree } = fc.letrec<{ tree: Tree }>((tie) => ({
  tree: fc.record({
    words: fc.tuple(keyword, fc.array(wordValue, { maxLength: 3 })).map(([first, rest]) => [first, ...rest]),
    block: fc.option(fc.array(tie('tree'), { maxLength: 3 }), { nil: undefined, depthIdentifier: 'block' }),
  }),
}));

const quoted = (word: string): string => `"${word.replace(/["\\]/g, '\\$&')}"`;

/** Serializes a tree, with whitespace, line endings and comments chosen by `next`. */
function write({ words, block }: Tree, next: () => number): string {
  const pick = <T>(...choices: readonly T[]): T => choices[next() % choices.length] as T;
  const [first = '', ...rest] = words;
  const line = [first, ...rest.map(quoted)].join(pick(' ', '\t', '   '));
  if (block === undefined)
    return `${pick('', '  ', '\t')}${line}${pick('', ' # why', ' ! "why', ' ')}${pick('\n', '\r\n')}`;
  const inner = block.map((each) => write(each, next)).join(pick('', '\n', '# {\n'));
  return `${line}${pick(' {', '{', '\n{', ' { # so')}\n${inner}${pick('}', ' }  ')}\n`;
}

describe('the grammar', () => {
  test('any serialized tree is parsed back, regardless of layout', async () => {
    await fc.assert(
      fc.property(
        fc.array(tree, { maxLength: 4 }),
        fc.iterator(fc.nat(1000), { minLength: Infinity }),
        (trees, numbers) => {
          const next = (): number => numbers.next().value ?? 0;
          const text = trees.map((each) => write(each, next)).join('');
          expect(parse(text).map(bare)).toEqual(trees);
        },
      ),
      { numRuns: 300 },
    );
  });

  test('any input is quickly parsed or rejected with a line number', async () => {
    const piece = fc.constantFrom(
      '{',
      '}',
      '"',
      "'",
      '\\',
      '\n',
      '$A',
      '${A}',
      '$A=',
      '~SEQ(',
      '~LST(A,1,2)',
      ')',
      '@n1 ',
      '@',
      'x',
      ' ',
      '#',
      '!',
      '1,',
      '\\x',
      '\u0000',
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 60 }), (pieces) => {
        try {
          parse(pieces.join(''));
        } catch (error) {
          expect(error).toBeInstanceOf(HoldfastError);
          expect((error as HoldfastError).position?.line).toBeGreaterThan(0);
        }
      }),
      { numRuns: 1000 },
    );
  });

  test('~SEQ counts up and down like a loop, also in hexadecimal', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: -40, max: 40 }),
        fc.integer({ min: 1, max: 9 }),
        fc.nat(60),
        (start, step, length) => {
          const end = start + length;
          const wanted = [];
          for (let at = start; at <= end; at += step) wanted.push(at);
          const values = (text: string): string[] => parse(text).map(({ words }) => words[1] ?? '');
          expect(values(`~SEQ(N, ${start}, ${step}, ${end}) x \${N}`)).toEqual(wanted.map(String));
          expect(values(`~SEQx(N, ${start}, ${step}, ${end}) x \${N}`)).toEqual(
            wanted.map((at) => at.toString(16)),
          );
          const down = wanted.map((at) => String(-at));
          expect(values(`~SEQ(N, ${-start}, ${-step}, ${-end}) x $N`)).toEqual(down);
        },
      ),
    );
  });
});

test.each([
  // These examples come from the keepalived manual.
  [
    '$BASE=10.2.${SUB}\n$SUB=0\nx ${BASE}.100/32\n$SUB=10\nx ${BASE}.100/32',
    ['10.2.0.100/32', '10.2.10.100/32'],
  ],
  [
    '~LST({IP, IP1}, {10,1},{20,4}) ~SEQ(IP2,168,2,170) x 192.${IP2}.${IP}.${IP1}',
    ['192.168.10.1', '192.170.10.1', '192.168.20.4', '192.170.20.4'],
  ],
  ['$IF_MAIN=@n1\n$IF_MAIN x 240\n@n2 x 1\n@^n2 x 2\n@^n1 x 3', ['240', '2']],
  ['~SEQ(N, 3) x $N', ['1', '2', '3']],
  ['x ${UNKNOWN} \nx ${_INSTANCE}${_HASH}${_BANG}', ['${UNKNOWN}', 'n1#!']],
  [`x abcd" efg h jkl "mnop\nx 'a "b" # c'`, ['abcd efg h jkl mnop', 'a "b"']],
])('%s', (text, values) => {
  expect(parse(text).map(({ words }) => words[1])).toEqual(values);
});
