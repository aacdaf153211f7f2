import { expect, test } from 'vitest';
import { COMPARED } from '../../packages/compat/importers/src/keepalived/compared-keywords.ts';
import { convertKeepalived } from '../../packages/compat/importers/src/keepalived/import-keepalived.ts';
import { LineOutcomes } from '../../packages/compat/importers/src/keepalived/line-outcomes.ts';
import { CONFIGURATIONS, fileOf, GLOBALS } from '../cluster/migration/keepalived-configurations.ts';

test('every keyword that the import can call "kept" is in a configuration that is compared with keepalived', () => {
  const outcomes = new LineOutcomes();
  for (const globals of Object.keys(GLOBALS) as (keyof typeof GLOBALS)[])
    convertKeepalived(
      ['m1', 'm2'].map((name) => ({ name, main: { name, text: fileOf(globals, name) } })),
      outcomes,
    );
  expect([...outcomes.keptKeywords].sort()).toEqual([...COMPARED.keys()].sort());
  expect(CONFIGURATIONS.length).toBeGreaterThanOrEqual(15);
});
