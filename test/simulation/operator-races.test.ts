// @module-tag system

import { expect, test } from 'vitest';
import { operatorSeed } from './operator-seed.ts';

test.each([
  ['a stop by hand just before the first monitor costs no node', 962470162],
  ['a guest is not restarted because the source of its failed migration shuts down', 962470454],
])('%s', (_, seed) => {
  expect(operatorSeed(seed).findings).toEqual([]);
});
