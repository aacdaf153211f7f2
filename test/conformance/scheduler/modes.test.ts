// @module-tag system
// @module-tag recorded

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseCib } from '@holdfast/formats';
import { computeStableTransition, effectiveTime, formatDecisions } from '@holdfast/what-if';
import { expect, it } from 'vitest';
import { CASE_DIRECTORIES, listCases, readInput, type SchedulerCase } from './case-files.ts';
import { timeOf } from './results.ts';

/** The deliberate difference from Pacemaker that changes the decisions of each case, by directory. */
const DIFFERENCES: Record<string, Record<string, string>> = JSON.parse(
  readFileSync(join(import.meta.dirname, 'mode-differences.json'), 'utf8'),
);

function isDecidedDifferently(test: SchedulerCase): boolean {
  const input = parseCib(readInput(test));
  const nowSeconds = effectiveTime(input, timeOf(test));
  const summary = (pacemakerCompatible: boolean): string =>
    formatDecisions(
      computeStableTransition(input, { nowSeconds, scores: false, pacemakerCompatible }).decisions,
    );
  return summary(false) !== summary(true);
}

for (const directory of CASE_DIRECTORIES) {
  const cases = listCases(directory);
  it.skipIf(cases === undefined)(
    `Holdfast and Pacemaker decide differently in exactly the listed cases of ${directory}`,
    () => {
      const differing = (cases ?? []).filter(isDecidedDifferently).map(({ name }) => name);
      expect(differing.sort()).toEqual(Object.keys(DIFFERENCES[directory] ?? {}).sort());
    },
  );
}
