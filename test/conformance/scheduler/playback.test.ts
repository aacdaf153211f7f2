// @module-tag system
// @module-tag recorded

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseCib } from '@holdfast/formats';
import { playGraph } from '@holdfast/what-if';
import { describe, expect, it } from 'vitest';
import { parseActionGraph } from '../../../packages/shared/formats/test/parse-action-graph.ts';
import { CASE_DIRECTORIES, caseDirectoryPath, listCases } from './case-files.ts';
import { readSections } from './summary-sections.ts';

/** Matches the line about the execution date, which Pacemaker also prints in the execution section. */
const isTimeLine = (line: string): boolean => /^(Using|Setting)/.test(line);

for (const directory of CASE_DIRECTORIES) {
  const path = caseDirectoryPath(directory);
  describe.skipIf(listCases(directory) === undefined)(
    `executing Pacemaker's recorded graphs of ${directory}`,
    () => {
      it('runs the same actions in the same order as Pacemaker', () => {
        const differing = readdirSync(join(path, 'exp')).filter((file) => {
          const name = file.replace(/\.exp$/, '');
          const graph = parseActionGraph(readFileSync(join(path, 'exp', file)));
          const information = parseCib(readFileSync(join(path, 'xml', `${name}.xml`)));
          const played = playGraph(graph, information, { nowSeconds: 0, failures: [] });
          const summary = readSections(readFileSync(join(path, 'summary', `${name}.summary`), 'utf8'));
          const expected = summary.executing.filter((line) => !isTimeLine(line));
          const actual = played.lines.map((line) => `*${line}`.replace(/\s+/g, ''));
          return played.outcome !== 'complete' || expected.join('\n') !== actual.join('\n');
        });
        expect(differing).toEqual([]);
      });
    },
  );
}
