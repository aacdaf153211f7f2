import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { OPTION_DEFAULTS, optionOrDefault } from '../src/configuration/option-defaults.ts';

const DOCUMENT = join(import.meta.dirname, '../../../docs/cluster-options.md');

it('defaults are those that are documented', () => {
  const rows = readFileSync(DOCUMENT, 'utf8').matchAll(/^\| `([^`]+)` \| ([^|]*?) \| [^|]/gm);
  const documented = new Map([...rows].map(([, name, value]) => [name, value]));
  const told = Object.keys(OPTION_DEFAULTS).map((name) => [name, documented.get(name)]);
  expect(Object.fromEntries(told)).toEqual(OPTION_DEFAULTS);
});

it('an option is found under its old name and the current one', () => {
  const options = [{ rules: [], pairs: [{ name: 'fencing-enabled', value: 'false' }] }];
  expect(optionOrDefault(options, 'stonith-enabled')).toBe('false');
  expect(optionOrDefault([], 'stonith-enabled')).toBe('true');
  expect(optionOrDefault([], 'no-quorum-policy')).toBe('stop');
  expect(optionOrDefault([], 'cluster-name')).toBeUndefined();
});
