import { readConfiguration } from '@holdfast/formats';
import { diffConfigurations, isSecretName } from '@holdfast/model';
import { expect, test } from 'vitest';
import type { Permission } from '../../../../compat/access/src/access-rules.ts';
import { permittedOperations } from '../../../../compat/access/src/permitted-change.ts';

const BASE = `
primitive a Dummy meta $id=m1 priority=1
primitive b Dummy meta $id=m2 target-role=Stopped
primitive c Dummy
primitive d Dummy
tag retired a
colocation together inf: a b c
`;
const permission = (kind: Permission['kind'], xpath: string): Permission => ({ id: kind, kind, xpath });
const READER = [permission('read', '/cib')];

function verdict(
  [from, to]: readonly [string, string],
  permissions: readonly Permission[],
  base = BASE,
): string {
  const [before, after] = [readConfiguration(base), readConfiguration(base.replace(from, to))];
  const { operations } = diffConfigurations(before, after);
  return permittedOperations(before, { kind: 'change', operations }, permissions, isSecretName).kind;
}

test.each<[string, string]>([
  ['tag retired a', 'tag retired a b'],
  ['tag retired a', 'tag retired a\ntag other b'],
  ['inf: a b c', 'inf: a b c d'],
])('changing "%s" to "%s" requires write permission on that element', (...edit) => {
  expect(verdict(edit, READER)).toBe('refused');
  expect(verdict(edit, [...READER, permission('write', '//nodes')])).toBe('refused');
  expect(verdict(edit, [permission('write', '/cib')])).toBe('answer');
});

test('deleting one of two id-less references requires write permission on it', () => {
  const base = `${BASE}primitive e Dummy meta $id-ref=m2 meta $id-ref=m1`;
  expect(verdict(['meta $id-ref=m2 ', ''], [...READER, permission('write', '//nodes')], base)).toBe(
    'refused',
  );
});

test('a read-only user cannot change a comment', () => {
  expect(verdict(['primitive c', '# retired\nprimitive c'], READER)).toBe('refused');
});

test('write permission on an nvpair allows creating its enclosing set', () => {
  const writer = [...READER, permission('write', "//nvpair[@name='target-role']")];
  expect(verdict(['c Dummy', 'c Dummy meta target-role=Stopped'], writer)).toBe('answer');
});
