import { expect, test } from 'vitest';
import { withStaleness } from '../../src/command/stale-json.ts';

const stale = { node: 'n1', ageMs: 7000 };

test.each([
  [{ value: 'a' }, false, { value: 'a', stale }],
  [[{ id: 'a' }], false, [{ id: 'a', stale }]],
  [['line'], false, { stale, result: ['line'] }],
  [[], false, { stale, result: [] }],
  [[], true, []],
])('the stale answer %j is marked (keeps a list: %s)', (json, keepsList, marked) => {
  expect(withStaleness(json, stale, keepsList)).toEqual(marked);
});
