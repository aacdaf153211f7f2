import { expect, it } from 'vitest';
import { optionOrDefault } from '../../src/configuration/option-defaults.ts';

it('an option is found under both its legacy and its current name', () => {
  const options = [{ rules: [], pairs: [{ name: 'fencing-enabled', value: 'false' }] }];
  expect(optionOrDefault(options, 'stonith-enabled')).toBe('false');
  expect(optionOrDefault([], 'stonith-enabled')).toBe('true');
  const removed = [{ rules: [], pairs: [{ name: 'stop-orphan-resources', value: 'false' }] }];
  expect(optionOrDefault(removed, 'stop-removed-resources')).toBe('false');
  expect(optionOrDefault([], 'no-quorum-policy')).toBe('stop');
  expect(optionOrDefault([], 'cluster-name')).toBeUndefined();
});
