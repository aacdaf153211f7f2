import { privateAttribute } from '@holdfast/model';
import { FAILING_CHECKS_PREFIX } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { trackedCheckWarnings } from '../src/tracked-check-warnings.ts';

test('warns about the failing checks of online nodes only', () => {
  const members = [
    { name: 'n1', status: 'admitted', incarnation: 1 },
    { name: 'n2', status: 'lost', incarnation: 1 },
  ];
  const attributes = { web: '-INFINITY', [privateAttribute(`${FAILING_CHECKS_PREFIX}web`)]: 'script nginx' };
  const view = { replica: { state: { members } } };
  expect(trackedCheckWarnings(view as never, { current: () => ({ attributes }) as never })).toMatchObject([
    { code: 'TRACKED_CHECK_FAILING', fact: 'A check that web tracks is failing on n1: script nginx.' },
  ]);
});
