import { expect, test } from 'vitest';
import { completeIds } from '../../src/edit/complete-ids.ts';

test('repeated names get the free numbers in order, with a linear number of lookups', () => {
  const pairs = Array.from({ length: 1000 }, () => ({ name: 'x', value: '1' }));
  let lookups = 0;
  const { block } = completeIds({ kind: 'options', block: { id: 'o', rules: [], pairs } }, (id) => {
    lookups++;
    return id === 'o-x-1';
  });
  const ids = (block as { pairs: readonly { id?: string }[] }).pairs.map(({ id }) => id);
  expect(ids.slice(0, 4)).toEqual(['o-x', 'o-x-0', 'o-x-2', 'o-x-3']);
  expect(new Set(ids).size).toBe(pairs.length);
  expect(lookups).toBeLessThan(3 * pairs.length);
});
