import { expect, test } from 'vitest';
import { formatDecisions } from '../src/output/decision-text.ts';

const starts = (...names: readonly string[]): string[] =>
  formatDecisions(names.map((subject) => ({ verb: 'Start', subject, toNode: 'n1', blocked: false })))
    .split('\n')
    .slice(1, -1);

test("uses Pacemaker's column widths, which scripts rely on when they parse the output", () => {
  expect(starts('abc')).toEqual(['  * Start      abc     (    n1 )']);
  expect(starts('abcde')).toEqual(['  * Start      abcde   (    n1 )']);
  expect(starts('abcdef')).toEqual(['  * Start      abcdef     (    n1 )']);
  // A longer name does not widen the column if it fits the width set by an earlier name.
  expect(starts('abcdef', 'abcdefgh')).toEqual([
    '  * Start      abcdef     (    n1 )',
    '  * Start      abcdefgh   (    n1 )',
  ]);
});
