import { describe, expect, it } from 'vitest';
import { readBaseline, regressions } from './baseline.ts';
import { CASE_FOLDERS, caseFolderPath, listCases } from './case-files.ts';
import { judgeFolder } from './results.ts';

for (const folder of CASE_FOLDERS) {
  const there = listCases(folder) !== undefined;
  describe.skipIf(!there)(
    `${folder}${there ? '' : ` (skipped: ${caseFolderPath(folder)} is not there)`}`,
    () => {
      it('every case still passes the levels that it passes in the baseline', { timeout: 600_000 }, () => {
        expect(regressions(readBaseline(), judgeFolder(folder, false) ?? [])).toEqual([]);
      });
    },
  );
}
