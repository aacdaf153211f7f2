// @module-tag system
// @module-tag recorded

import { parseCib } from '@holdfast/formats';
import { addScores } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { effectiveTime } from '@holdfast/what-if';
import { describe, expect, it } from 'vitest';
import { CASE_DIRECTORIES, listCases, readInput, type SchedulerCase } from './case-files.ts';

/** Only every Nth case is checked. */
const STEP = Number(process.env['HOLDFAST_EXPLANATION_STEP'] ?? 5);

/** Returns the scores that differ from the sum of their contributions or from the printed allocation score. */
function wrongScores(test: SchedulerCase, pacemakerCompatible: boolean): string[] {
  const input = parseCib(readInput(test));
  const at = test.args.indexOf('-t');
  const now = at >= 0 ? test.args[at + 1] : undefined;
  const nowSeconds = effectiveTime(input, now === undefined ? {} : { now });
  const { scores, explanation } = computeTransition(input, {
    nowSeconds,
    explain: true,
    pacemakerCompatible,
  });
  const printed = new Map<string, number>();
  for (const { phase, resource, node, score } of scores)
    if (phase === 'pcmk__primitive_assign') printed.set(`${resource} on ${node}`, score);
  return explanation.flatMap(({ resource, nodes }) =>
    nodes.flatMap(({ node, score, contributions }) => {
      const sum = contributions.reduce((total, part) => addScores(total, part.score), 0);
      // Capacity bans are applied after the scores are printed.
      const placing = contributions.filter(({ source }) => source !== '#capacity');
      const allocation = placing.reduce((total, part) => addScores(total, part.score), 0);
      const place = `${resource} on ${node}`;
      const right = sum === score && (printed.get(place) ?? allocation) === allocation;
      return right
        ? []
        : [`${test.name}: ${place}: ${score}, printed ${printed.get(place)}, but parts make ${sum}`];
    }),
  );
}

for (const directory of CASE_DIRECTORIES) {
  const cases = listCases(directory);
  describe.skipIf(cases === undefined)(`explanations of ${directory}`, () => {
    it.for([false, true])(
      'name contributions that add up to the allocation scores (pacemakerCompatible: %s)',
      (pacemakerCompatible) => {
        const some = (cases ?? []).filter((_unused, index) => index % STEP === 0);
        expect(some.flatMap((test) => wrongScores(test, pacemakerCompatible))).toEqual([]);
      },
    );
  });
}
