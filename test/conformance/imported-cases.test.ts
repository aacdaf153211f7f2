// @module-tag system
// @module-tag recorded

import { decodeText, printConfiguration, readConfiguration } from '@holdfast/formats';
import { importPacemaker } from '@holdfast/importers';
import { validateConfiguration } from '@holdfast/model';
import { describe, expect, it } from 'vitest';
import { CASE_DIRECTORIES, listCases, readInput } from './scheduler/case-files.ts';

/** The sampling interval for each directory. Many cases are nearly identical. */
const STEPS = { 'scheduler-cases': 4, 'scheduler-new': 1, 'scheduler-generated': 50 } as const;

for (const directory of CASE_DIRECTORIES) {
  const cases = listCases(directory)?.filter((_, at) => at % STEPS[directory] === 0);
  describe.skipIf(cases === undefined)(`importing the clusters of ${directory}`, () => {
    it('produces loadable statements, with a note for each error that needs manual correction', () => {
      const wrong = (cases ?? []).filter((each) => {
        const cib = { name: 'cib.xml', text: decodeText(readInput(each)) };
        const { configuration, notes } = importPacemaker({ cib, resolve: () => undefined });
        // Fencing levels are excluded because they have IDs only in a CIB.
        const text = printConfiguration({ ...configuration, fencingTopology: [] });
        const loaded = readConfiguration(text);
        const corrections = notes.filter(({ reason }) => reason.startsWith('fix this'));
        return (
          printConfiguration(loaded) !== text ||
          validateConfiguration(loaded).errors.length !== corrections.length
        );
      });
      expect(wrong.map(({ name }) => name)).toEqual([]);
    });
  });
}
