import { expect, test } from 'vitest';
import { CLUSTER_OPTIONS, currentOptionName, OPTION_DEFAULTS, optionValue } from '../../src/index.ts';
import { valueProblem } from '../../src/validate/value-syntax.ts';

test('every default is a valid value of its option', () => {
  for (const [name, value = ''] of Object.entries(OPTION_DEFAULTS))
    expect(valueProblem(value, CLUSTER_OPTIONS.get(name) ?? []), name).toBeUndefined();
});

test('a value is parsed by the type of its option', () => {
  expect(optionValue('fencing-enabled', 'no')).toBe(false);
  expect(optionValue('fencing-timeout', '2min')).toBe(120_000);
  expect(optionValue('fencing-max-attempts', '0')).toBe(0);
  expect(optionValue('node-health-red', '-5')).toBe(-5);
  expect(optionValue('placement-strategy', 'Balanced')).toBe('balanced');
});

test.each([undefined, '', '#default', 'nonsense'])('the value %j gives the default', (text) => {
  expect(optionValue('fencing-enabled', text)).toBe(true);
  expect(optionValue('cluster-recheck-interval', text)).toBe(900_000);
  expect(optionValue('migration-limit', text)).toBe(-1);
  expect(optionValue('node-health-red', text)).toBe(-1_000_000);
  expect(optionValue('placement-strategy', text)).toBe('default');
  expect(optionValue('no-quorum-delay', text)).toBeUndefined();
});

test('old names map to the current ones', () => {
  const names = ['stonith-enabled', 'fencing-reaction', 'stop-orphan-actions', 'batch-limit', 'constructor'];
  expect(names.map(currentOptionName)).toEqual([
    'fencing-enabled',
    'fence-reaction',
    'cancel-removed-actions',
    'batch-limit',
    'constructor',
  ]);
});
