import { decodeText, printConfiguration, readConfiguration } from '@holdfast/formats';
import { importPacemaker } from '@holdfast/importers';
import { validateConfiguration } from '@holdfast/model';
import { describe, expect, it } from 'vitest';
import { CASE_FOLDERS, listCases, readInput } from './scheduler/case-files.ts';

/** Many are much alike: one of so many is read. */
const STEPS = { 'scheduler-cases': 4, 'scheduler-new': 1, 'scheduler-generated': 50 } as const;

for (const folder of CASE_FOLDERS) {
  const cases = listCases(folder)?.filter((_, at) => at % STEPS[folder] === 0);
  describe.skipIf(cases === undefined)(`the clusters of ${folder}, imported`, () => {
    it('are written as statements that can be loaded, or named where a person has to correct them', () => {
      const wrong = (cases ?? []).filter((each) => {
        const cib = { name: 'cib.xml', text: decodeText(readInput(each)) };
        const { configuration, notes } = importPacemaker({ cib, resolve: () => undefined });
        // Levels of fencing have an id of their own in a CIB only.
        const text = printConfiguration({ ...configuration, fencingTopology: [] });
        const loaded = readConfiguration(text);
        const told = notes.filter(({ reason }) => reason.startsWith('correct this'));
        return (
          printConfiguration(loaded) !== text || validateConfiguration(loaded).errors.length !== told.length
        );
      });
      expect(wrong.map(({ name }) => name)).toEqual([]);
    });
  });
}
