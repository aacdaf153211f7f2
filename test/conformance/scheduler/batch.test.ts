// @module-tag system
// @module-tag recorded

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runBatch } from '../../../packages/programs/cli/src/simulate/run-batch.ts';
import { CASE_DIRECTORIES, caseDirectoryPath, listCases } from './case-files.ts';
import { runCase } from './results.ts';

/** Only every Nth case is compared. Set `HOLDFAST_BATCH_STEP=1` to compare all of them. */
const STEP = Number(process.env['HOLDFAST_BATCH_STEP'] ?? 6);

for (const directory of CASE_DIRECTORIES) {
  const cases = listCases(directory);
  describe.skipIf(cases === undefined)(`a batch simulation of ${directory}`, () => {
    it('writes the same bytes as a simulation of each case', () => {
      const out = mkdtempSync(join(tmpdir(), 'holdfast-batch-'));
      const result = runBatch({ folder: join(caseDirectoryPath(directory), 'xml'), out, nowSeconds: 0 });
      expect(result.failed).toEqual([]);
      expect(readdirSync(out)).toHaveLength(4 * (cases ?? []).length);
      const read = (name: string, kind: string): string => readFileSync(join(out, `${name}.${kind}`), 'utf8');
      for (const test of (cases ?? []).filter((_unused, index) => index % STEP === 0)) {
        const { summary, graph, scores } = runCase(test);
        expect(
          [read(test.name, 'summary'), read(test.name, 'exp'), read(test.name, 'scores')],
          test.name,
        ).toEqual([summary, graph, scores]);
        expect(read(test.name, 'dot'), test.name).toMatch(/^ digraph "g" \{\n[\s\S]*\}\n$/);
      }
      rmSync(out, { recursive: true });
    });
  });
}
