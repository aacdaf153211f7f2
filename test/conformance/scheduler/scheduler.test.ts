// @module-tag system
// @module-tag recorded

import { describe, expect, it } from 'vitest';
import { readBaseline, regressions } from './baseline.ts';
import { CASE_DIRECTORIES, caseDirectoryPath, listCases } from './case-files.ts';
import { checkDirectory } from './results.ts';

for (const directory of CASE_DIRECTORIES) {
  const there = listCases(directory) !== undefined;
  describe.skipIf(!there)(
    `${directory}${there ? '' : ` (skipped: ${caseDirectoryPath(directory)} is not there)`}`,
    () => {
      it('every case still passes the levels that it passes in the baseline', () => {
        expect(regressions(readBaseline(), checkDirectory(directory, false) ?? [])).toEqual([]);
      });
    },
  );
}
