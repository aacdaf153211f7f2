// @module-tag system

import { forecastLoss } from '@holdfast/in-memory-cluster';
import { Scenario, SeededRandom } from '@holdfast/simulator';
import { expect, test } from 'vitest';
import { computePolicy } from '../compute-policy.ts';
import { constrainDesign } from './constrained-design.ts';

const HOSTS = 10;

/** Returns the forecast of a generated cluster, and how many nodes were simulated for it. */
function forecastOf(seed: number, { knowsSpares }: { readonly knowsSpares: boolean }) {
  const simulated = new Set<string | null>();
  const scenario = new Scenario({
    seed,
    computePolicy: (input) => {
      const { usedNodes, ...answer } = computePolicy(input);
      return knowsSpares && usedNodes ? { ...answer, usedNodes } : answer;
    },
    design: { shape: 'large', hosts: HOSTS, linkCount: 1 },
    reshape: (drawn) => constrainDesign(drawn, new SeededRandom(seed)),
  });
  scenario.world.computeForecast = (input, lost) => {
    if (lost !== null) simulated.add(lost);
    return forecastLoss(input, lost);
  };
  const request = { node: 'n9', name: 'standby', value: 'on', lifetime: 'forever', origin: 'test' } as const;
  scenario.world.request('n1', { kind: 'attribute', ...request }, () => undefined);
  const forecast = () => scenario.world.host('n10').node?.status()?.forecast;
  scenario.run(10_000, () => forecast() !== undefined);
  return { forecast: forecast(), simulations: simulated.size };
}

test('skipping the nodes that have no resources saves simulations, and does not change the forecast', () => {
  let saved = 0;
  for (const seed of [1, 2, 3, 4]) {
    const [short, full] = [true, false].map((knowsSpares) => forecastOf(seed, { knowsSpares }));
    expect(full?.forecast).toHaveLength(HOSTS);
    expect(short?.forecast, `seed ${seed}`).toEqual(full?.forecast);
    saved += HOSTS - (short?.simulations ?? HOSTS);
  }
  expect(saved).toBeGreaterThan(4);
});
