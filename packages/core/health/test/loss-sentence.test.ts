import { expect, test } from 'vitest';
import { lossOf } from '../src/loss-sentence.ts';

test('an address that would follow a lower priority is not forecast to stop for lack of fencing', () => {
  const stops = [{ resource: 'shop', lacksReadyNode: true, failsCheck: true }] as const;
  expect(lossOf({ member: 'm2', availability: 'all', quorum: false, proof: false, stops })).toBe(
    'If m2 fails, shop can move only to a node with a failing check.',
  );
});
