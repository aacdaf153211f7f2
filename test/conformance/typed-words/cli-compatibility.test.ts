// @module-tag soak
// @module-tag recorded

import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { haveCases } from '../crm-syntax/cases.ts';
import { RandomChoices } from '../scheduler/fuzz/random.ts';
import { Comparison } from './compare-lines.ts';
import { differentStatements } from './compare-statements.ts';
import { FAMILIES, type Family, type FamilyOfLines, generateLines } from './generate-lines.ts';
import { mutatedStatements } from './mutate-statements.ts';
import { CRMSH, INSTALLED_PCS, installedVersion, OUR_CRM, type ShellProgram } from './shell-process.ts';

const isBuilt = existsSync(OUR_CRM.command);

/** Returns why the comparison with an installed tool cannot run, or undefined if it can. */
function missing(name: string, program: ShellProgram, wanted: string): string | undefined {
  const version = installedVersion(program);
  if (isBuilt && version?.startsWith(wanted)) return undefined;
  return `needs the built programs, and ${name} ${wanted} as root, found ${version ?? 'none'}`;
}

const withoutCrm = missing('crmsh', CRMSH, '4.4');
const withoutPcs = missing('pcs', INSTALLED_PCS, '0.11');

const withoutParser = installedVersion(CRMSH)?.startsWith('4.4') ? undefined : 'needs crmsh 4.4';
/** The number of statements out of 500 that may differ. */
const MAX_DIFFERENT = 12;

/** Returns the seeds to test. Tool options run in process, so every seventh is tested; pcs queries get a few. */
function seedsOf(family: Family, first: number): number[] {
  const count = { option: 120, view: 12 }[family as string] ?? 1;
  return Array.from({ length: count }, (_, at) => first + 7 * at);
}

function skipNote(reason: string | undefined): string {
  return reason === undefined ? '' : ` (skipped: ${reason})`;
}

describe('generated command lines', () => {
  test('are determined by their seed', () => {
    expect(generateLines(7, 'statement')).toEqual(generateLines(7, 'statement'));
    expect(generateLines(7, 'statement')).not.toEqual(generateLines(8, 'statement'));
  });

  test.skipIf(withoutParser !== undefined || !haveCases())(
    `nearly all statements parse the same in crmsh and in Holdfast${skipNote(withoutParser)}`,
    () => {
      const lines = mutatedStatements(new RandomChoices(7), 500);
      const different = differentStatements(lines);
      // The tolerated differences are in letter case, which Holdfast ignores.
      expect(different.map(({ line }) => line).slice(MAX_DIFFERENT)).toEqual([]);
    },
  );

  describe.each([
    ['statement', 9001, 8, withoutCrm],
    ['resource', 51_001, 3, withoutCrm],
    ['node', 51_001, 3, withoutCrm],
    ['single', 5002, 1, withoutCrm],
    ['prompt', 70_050_001, 1, withoutCrm],
    ['recorded', 70_060_001, 1, withoutCrm],
    ['tool', 77_001, 4, withoutCrm],
    ['option', 0, 1, withoutCrm],
    ['pcs', 5001, 3, withoutPcs],
    ['form', 309, 1, withoutPcs],
    ['view', 0, 1, withoutPcs],
  ] as const)('%s', (family, seed, least, reason) => {
    test.skipIf(reason !== undefined)(
      `lines have the same result in the installed tool and in Holdfast${skipNote(reason)}`,
      async () => {
        const { through }: FamilyOfLines = FAMILIES[family];
        const comparison = new Comparison(through);
        const different: string[] = [];
        let typed = 0;
        try {
          for (const each of seedsOf(family, seed))
            for await (const { line, difference, isOnPurpose } of comparison.run(each, family)) {
              typed += 1;
              if (difference && !isOnPurpose) different.push([line, ...difference].join('\n'));
            }
        } finally {
          await comparison.close();
        }
        expect(different).toEqual([]);
        expect(typed).toBeGreaterThanOrEqual(least);
      },
    );
  });
});
