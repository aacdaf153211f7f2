import type { StatusReport } from '@holdfast/client';
import { expect, test } from 'vitest';
import type { DevScenario } from '../src/machines/dev-scenario.ts';
import { canBeLost } from '../src/machines/machine-status.ts';

const scenario = { active: 'address' } as DevScenario;

function statusWithForecast(...stops: readonly string[]): StatusReport {
  const losses = stops.map((resource) => ({ resource }));
  return {
    forecast: [{ member: 'n1', quorum: true, proof: true, stops: losses }],
  } as unknown as StatusReport;
}

test('a failover test waits until the forecast has another node for the active service', () => {
  expect(canBeLost({} as StatusReport, 'n1', scenario)).toBe(false);
  expect(canBeLost(statusWithForecast('address', 'db'), 'n1', scenario)).toBe(false);
  expect(canBeLost(statusWithForecast(), 'n2', scenario)).toBe(false);
  expect(canBeLost(statusWithForecast('other'), 'n1', scenario)).toBe(true);
});
