import { formatTable } from '@holdfast/text';
import { expect, it } from 'vitest';

const ROWS = [
  ['n1', 'primary', ''],
  ['node2', '', 'behind'],
];

it('each column is as wide as its longest cell, and no line ends in a space', () => {
  expect(formatTable(ROWS)).toEqual(['n1     primary', 'node2           behind']);
  expect(formatTable([])).toEqual([]);
});

it('a cell overflows a column of fixed width', () => {
  expect(formatTable(ROWS, { gap: 1, widths: [3] })).toEqual(['n1  primary', 'node2         behind']);
});
