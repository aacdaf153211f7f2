import { evaluateBlocks } from '@holdfast/model';
import { expect, test } from 'vitest';

const targetRole = (...values: readonly string[]): string | undefined =>
  evaluateBlocks(
    values.map((value) => ({ rules: [], pairs: [{ name: 'target-role', value }] })),
    { nowSeconds: 0, utcOffsetSeconds: 0 },
  ).get('target-role');

test('#default clears the value from higher-precedence attribute sets, so that later sets apply', () => {
  // Among attribute sets without a score, the last has the highest precedence.
  expect(targetRole('#default', 'Stopped')).toBeUndefined();
  expect(targetRole('Stopped', '#default')).toBe('Stopped');
});
