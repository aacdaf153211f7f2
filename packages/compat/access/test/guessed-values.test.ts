import { readFileSync } from 'node:fs';
import { parseCib } from '@holdfast/formats';
import { type ChangeOperation, type Configuration, entitiesOf } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import type { AccessVerdict } from '../src/access-query.ts';
import type { Permission } from '../src/access-rules.ts';
import { cibTree, configurationIn } from '../src/cib-tree.ts';
import { EffectivePermissions } from '../src/effective-permissions.ts';
import { evaluateAccess } from '../src/index.ts';

const CIB = readFileSync(new URL('./rules.xml', import.meta.url), 'utf8').replace('RULES', '');
const STORED = parseCib(CIB).configuration;
const write = (xpath: string): Permission => ({ id: xpath, kind: 'write', xpath });
const WRITES_ALL = write('/cib');
const deny = (xpath: string): Permission => ({ id: xpath, kind: 'deny', xpath });

const putsOf = (configuration: Configuration): ChangeOperation[] =>
  entitiesOf(configuration).map((entity) => ({ kind: 'put', entity }));

function verdictOf(operations: readonly ChangeOperation[], ...permissions: Permission[]): AccessVerdict {
  return evaluateAccess(STORED, { user: 'games', permissions }, { kind: 'change', operations });
}

describe('a user who is denied a value', () => {
  test.each([
    ['a password', "//nvpair[@name='password']", 'value="secret"', 'value="wrong"'],
    ['a value in a hidden block', '//primitive/instance_attributes', 'value="secret"', 'value="wrong"'],
    ['a node attribute', "//nvpair[@name='standby']", 'value="off"', 'value="on"'],
    ['a cluster option', "//nvpair[@name='no-quorum-policy']", 'value="stop"', 'value="freeze"'],
    ['the score of a hidden constraint', '//rsc_location', 'score="10"', 'score="20"'],
    ['the agent of a hidden member', "//primitive[@id='ip']", 'type="IPaddr2"', 'type="IPaddr"'],
  ])('gets the same refusal for a right and a wrong guess of %s', (_, xpath, right, wrong) => {
    const [guessed, missed] = [CIB, CIB.replace(right, wrong)].map((cib) =>
      verdictOf(putsOf(parseCib(cib).configuration), WRITES_ALL, deny(xpath)),
    );
    expect(guessed).toEqual(missed);
    expect(guessed?.kind).toBe('refused');
  });

  test('cannot guess the attributes of an element that is reduced to its id', () => {
    const permissions = [WRITES_ALL, deny('//node'), write('//node/*')];
    const [guessed, missed] = ['n1', 'n2'].map((name) => {
      const value = { ...visibleTo(permissions).nodes[0]!, name };
      return verdictOf([{ kind: 'put', entity: { kind: 'node', value } }], ...permissions);
    });
    expect(guessed).toEqual(missed);
    expect(guessed?.kind).toBe('refused');
  });

  test('cannot guess a node attribute by setting it, but can set another', () => {
    const user = { user: 'games', permissions: [WRITES_ALL, deny("//nvpair[@name='standby']")] };
    const unchanged = putsOf({ ...STORED, resources: [], constraints: [], options: [], acls: [] });
    const set = (name: string) =>
      evaluateAccess(STORED, user, { kind: 'attribute', node: 'n1', name, operations: unchanged }).kind;
    expect([set('standby'), set('rack')]).toEqual(['refused', 'answer']);
  });

  test.each([
    ["//nvpair[@name='password']", "//nvpair[@name='target-role']"],
    ["//primitive[@id='ip']", '//meta_attributes'],
    ['//group', '//group/primitive'],
    ['//node', '//node/instance_attributes'],
    ['//cluster_property_set', "//nvpair[@name='no-quorum-policy']"],
  ])('can write back what is visible, and the rest is kept: deny %s, write %s', (denied, writable) => {
    const permissions = [WRITES_ALL, deny(denied), write(writable)];
    const verdict = verdictOf(putsOf(visibleTo(permissions)), ...permissions);
    expect(verdict.kind).toBe('answer');
    const { value } = verdict as { value: readonly ChangeOperation[] };
    expect(putsOf(STORED)).toEqual(expect.arrayContaining([...value]));
  });
});

function visibleTo(permissions: readonly Permission[]): Configuration {
  return configurationIn(new EffectivePermissions(cibTree(STORED), permissions).visible()!);
}
