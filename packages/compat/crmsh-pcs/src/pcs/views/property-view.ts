import { optionOrDefault } from '@holdfast/admin';
import type { XmlElement } from '@holdfast/formats';
import { OPTION_DEFAULTS } from '@holdfast/model';
import { wordTable } from '../../word-table.ts';
import { usageError } from '../pcs-arguments.ts';
import { pairsIn, sectionOf } from './view-formatting.ts';

/** The names that pcs shows for cluster options whose canonical Holdfast name differs. */
const NAMES_OF_PCS = wordTable<string>({
  'fencing-enabled': 'stonith-enabled',
  'fencing-action': 'stonith-action',
  'fencing-timeout': 'stonith-timeout',
  'fencing-max-attempts': 'stonith-max-attempts',
  'fencing-watchdog-timeout': 'stonith-watchdog-timeout',
  'stop-removed-resources': 'stop-orphan-resources',
  'cancel-removed-actions': 'stop-orphan-actions',
});

/** How default values are shown: `all` merges them with configured values, `defaults` shows only them. */
export type ShownDefaults = 'all' | 'defaults' | undefined;

/** Formats `property config [NAME...] [--all | --defaults]`. @throws HoldfastError USAGE */
export function propertiesView(
  configuration: XmlElement,
  names: readonly string[],
  defaults?: ShownDefaults,
): string[] {
  if (defaults && names.length > 0) throw usageError(`--${defaults} shows every property: omit the names`);
  const [set] = sectionOf(configuration, 'crm_config');
  const written = new Map(set ? pairsIn(set) : []);
  const known = new Map(
    [...Object.keys(OPTION_DEFAULTS), 'no-quorum-policy'].map((each) => [
      NAMES_OF_PCS[each] ?? each,
      optionOrDefault([], each) ?? '',
    ]),
  );
  const requested = names.flatMap((name) => {
    const value = written.get(name) ?? optionOrDefault([], name);
    return value === undefined ? [] : [[name, value] as const];
  });
  const shown = { all: [...known, ...written], defaults: [...known] };
  const pairs = defaults ? new Map(shown[defaults]) : new Map(names.length > 0 ? requested : written);
  const sorted = [...pairs].sort(([a], [b]) => (a < b ? -1 : 1));
  return ['Cluster Properties:', ...sorted.map(([name, value]) => ` ${name}: ${value}`)];
}
