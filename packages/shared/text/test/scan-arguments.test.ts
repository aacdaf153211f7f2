import { type OptionRule, scanArguments } from '@holdfast/text';
import { expect, it } from 'vitest';

const RULES: readonly OptionRule[] = [
  { names: ['name', 'n'], value: 'text' },
  { names: ['quiet', 'q'], value: 'none' },
  { names: ['wait', 'w'], value: 'maybe' },
];

/** Shows an option as NAME:VALUE, with a question mark if it is unknown. */
function scanned(line: string, hasShortOptions: boolean): string {
  const args = line.split(' ');
  return Array.from(scanArguments(args, RULES, { hasShortOptions }), ({ start, option }) =>
    option ? `${option.name}${option.rule ? '' : '?'}:${option.value ?? ''}` : args[start],
  ).join(' ');
}

it.each([
  ['--name a b', 'name:a b'],
  ['--name=a=b c', 'name:a=b c'],
  ['--name --quiet', 'name:--quiet'],
  ['--name', 'name:'],
  ['--quiet a', 'quiet: a'],
  ['--wait 5 --wait --quiet', 'wait:5 wait: quiet:'],
  ['--other a -- --quiet', 'other?: a -- quiet:'],
  ['-inf: -n a', '-inf: -n a'],
])('"%s" is read as "%s"', (line, expected) => {
  expect(scanned(line, false)).toBe(expected);
});

it.each([
  ['-qn a b', 'q: n:a b'],
  ['-qnaq b', 'q: n:aq b'],
  ['-xw - --', 'x?: w: - --'],
])('with short options, "%s" is read as "%s"', (line, expected) => {
  expect(scanned(line, true)).toBe(expected);
});
