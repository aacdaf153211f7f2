import type { StatusReport } from '@holdfast/client';
import { expect, test } from 'vitest';
import { canBeLost } from '../src/machines/machine-status.ts';
import type { Trial } from '../src/machines/read-trial.ts';

const trial = { active: 'address' } as Trial;

function foreseen(...stops: readonly string[]): StatusReport {
  const losses = stops.map((resource) => ({ resource }));
  return {
    forecast: [{ member: 'n1', quorum: true, proof: true, stops: losses }],
  } as unknown as StatusReport;
}

test('a failover test waits until the forecast has another node for the active service', () => {
  expect(canBeLost({} as StatusReport, 'n1', trial)).toBe(false);
  expect(canBeLost(foreseen('address', 'db'), 'n1', trial)).toBe(false);
  expect(canBeLost(foreseen(), 'n2', trial)).toBe(false);
  expect(canBeLost(foreseen('other'), 'n1', trial)).toBe(true);
});
