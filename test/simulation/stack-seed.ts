import { SeededRandom, type SeedResult } from '@holdfast/simulator';
import type { Symptom } from '../recovery/cell-run.ts';
import { describePlan } from '../recovery/stacks/plan.ts';
import { drawPlan } from '../recovery/stacks/random-plan.ts';
import { runStack } from '../recovery/stacks/stack-run.ts';
import { SimulatedStackCluster } from './stack-cluster.ts';

const INVARIANTS: Partial<Record<Symptom, string>> = {
  down: 'L12',
  sacrificed: 'L13',
  stopped: 'L6',
  reset: 'L6',
  twice: 'S1',
  ticketless: 'S1',
  disordered: 'S7',
};

/** Runs one seed of the campaign `stacks`. Its trace ends with the configuration and the steps. */
export function stackSeed(seed: number, traceLines: number): SeedResult {
  const plan = drawPlan(new SeededRandom(seed));
  const cluster = new SimulatedStackCluster(plan, { seed, traceLines });
  const { symptoms } = runStack(plan, cluster);
  cluster.note(describePlan(plan));
  const findings = [...symptoms].map(([symptom, message]) => ({
    checker: `${INVARIANTS[symptom] ?? 'stack'}-${symptom}`,
    atMs: cluster.nowMs(),
    message,
  }));
  return { ...cluster.scenario.result(seed), findings };
}
