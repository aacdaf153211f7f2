import { expect, test } from 'vitest';
import { inHashTableOrder } from '../../src/assign/hash-table-order.ts';
import type { NodeInstance } from '../../src/state/node-instance.ts';

// The expected order is the one in which `crm_simulate` 3.0.0 prefers nodes with these IDs and equal capacity,
// regardless of their names.
test.each([
  ['1 2 3 4', '1 3 2 4'],
  ['10 20 30', '20 10 30'],
  ['4 5 6 7', '5 7 4 6'],
  ['1 2 3 4 5 6 7 8 9', '4 3 9 2 8 1 7 6 5'],
  ['n1 n2 n3 n4', 'n2 n4 n1 n3'],
  // Three of these IDs hash to the same slot.
  ['x yy 101 77', '101 x yy 77'],
])('iterates over nodes %s in the order %s', (ids, order) => {
  const nodes = ids.split(' ').map((id) => ({ id }) as NodeInstance);
  const found = inHashTableOrder(nodes).map(({ id }) => id);
  expect(found.join(' ')).toBe(order);
});
