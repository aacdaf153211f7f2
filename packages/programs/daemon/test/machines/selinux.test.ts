import { expect, test } from 'vitest';
import { findSelinux } from '../../src/machines/selinux.ts';

test.each([
  ['1', 'system_u:system_r:init_t:s0\0', { domain: 'init_t', isEnforcing: true }],
  ['0', 'system_u:system_r:initrc_t\0', { domain: 'initrc_t', isEnforcing: false }],
  ['0', 'kernel\0', undefined],
  [undefined, 'unconfined\n', undefined],
  [undefined, undefined, undefined],
])('reads the mode %j and the context %j', (enforce, context, expected) => {
  const { selinux } = findSelinux((path) => (path.endsWith('/enforce') ? enforce : context));
  expect(selinux).toEqual(expected);
});
