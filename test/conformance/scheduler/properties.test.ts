// @module-tag soak
// @module-tag slow
// @module-tag recorded

import { parseCib } from '@holdfast/formats';
import { type Simulation, simulate } from '@holdfast/what-if';
import { describe, expect, it } from 'vitest';
import { CASE_DIRECTORIES, listCases, readExpected, readInput, type SchedulerCase } from './case-files.ts';
import { documentOf } from './fuzz/compare-clusters.ts';
import { withoutDropped } from './fuzz/dropped-settings.ts';
import { generateCluster } from './fuzz/generate-cluster.ts';
import { missingPacemaker, PacemakerSimulator } from './fuzz/pacemaker-simulator.ts';
import { ownViolations } from './pacemaker-violations.ts';
import { ALWAYS, UNLESS_PACEMAKER } from './properties.ts';

const SEEDS = Number(process.env['HOLDFAST_PROPERTY_COUNT'] ?? 150);

/**
 * The orders of g0773 form a loop through a template. Pacemaker ignores that order because a cloned resource uses the
 * template. Holdfast applies it, so the transition cannot run and the resources stay where the input has them.
 */
const ORDER_LOOP =
  'g0773: mandatory colocations hold in the revised status: colocation-2: top on dom0-01, domU-test01 on dom0-02';

function simulateCase(test: SchedulerCase, pacemakerCompatible: boolean): Simulation {
  const at = test.args.indexOf('-t');
  const now = at >= 0 ? test.args[at + 1] : undefined;
  return simulate(parseCib(readInput(test)), { pacemakerCompatible, ...(now === undefined ? {} : { now }) });
}

/** Returns the property violations, except those that Pacemaker's graph (given as XML) also has. */
function violations(simulation: Simulation, subject: string, graph: () => string | undefined): string[] {
  const always = ALWAYS.flatMap(({ name, check }) => check(simulation).map((found) => `${name}: ${found}`));
  const own = UNLESS_PACEMAKER.flatMap((property) => {
    if (property.check(simulation).length === 0) return [];
    const text = graph();
    if (text === undefined) return [];
    return ownViolations(property, simulation, text).map((found) => `${property.name}: ${found}`);
  });
  return [...always, ...own].map((each) => `${subject}: ${each}`);
}

for (const directory of CASE_DIRECTORIES) {
  const cases = listCases(directory);
  describe.skipIf(cases === undefined)(`properties of the transitions of ${directory}`, () => {
    it.for([false, true])(
      'hold for every input, or Pacemaker violates them with the same actions (pacemakerCompatible: %s)',
      (pacemakerCompatible) => {
        const violated = (cases ?? []).flatMap((test) =>
          violations(simulateCase(test, pacemakerCompatible), test.name, () => readExpected(test).graph),
        );
        expect(violated).toEqual(
          directory === 'scheduler-generated' && !pacemakerCompatible ? [ORDER_LOOP] : [],
        );
      },
    );
  });
}

describe('properties of the transitions of generated clusters', () => {
  it.for([false, true])(
    'hold for every seed, or Pacemaker violates them with the same actions (pacemakerCompatible: %s)',
    (pacemakerCompatible) => {
      // Without Pacemaker, violations that it might share cannot be attributed and are not reported.
      const pacemaker = missingPacemaker() ? undefined : new PacemakerSimulator();
      const violated: string[] = [];
      for (let seed = 1; seed <= SEEDS; seed++) {
        const cluster = withoutDropped(generateCluster(seed));
        const graph = (): string | undefined => pacemaker?.run(documentOf(cluster))?.graph;
        violated.push(...violations(simulate(cluster, { pacemakerCompatible }), `seed ${seed}`, graph));
      }
      pacemaker?.dispose();
      expect(violated).toEqual([]);
    },
  );
});
