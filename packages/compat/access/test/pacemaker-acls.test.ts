// @module-tag system

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatXml, parseCib, readXml } from '@holdfast/formats';
import { afterAll, describe, expect, test } from 'vitest';
import { permissionsOf } from '../src/access-rules.ts';
import { refusedEdit } from '../src/edit-check.ts';
import { EffectivePermissions } from '../src/effective-permissions.ts';

const INSTALLED = spawnSync('cibadmin', ['--version']).status === 0;
const ROUNDS = Number(process.env.HOLDFAST_ACCESS_ROUNDS ?? 40);
const CONFIGURATION = readFileSync(new URL('./rules.xml', import.meta.url), 'utf8');
const directory = mkdtempSync(join(tmpdir(), 'access-rules-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const XPATHS = [
  '/cib',
  '/cib/configuration',
  '//resources',
  '//primitive',
  "//primitive[@id='web']",
  '//nvpair',
  "//nvpair[@name='password']",
  "//nvpair[@name='target-role' and starts-with(@id, 'web')]",
  '//meta_attributes',
  "//meta_attributes[@id='db-m']",
  '//constraints',
  '//group',
  '//group/*[1]',
  '//op/@interval',
  '//crm_config//nvpair[2]',
  "//primitive[@id='web']/instance_attributes | //rsc_location",
  '//nodes',
  '//tags',
  '//acls',
].map((xpath) => `xpath="${xpath}"`);
const SELECTORS = [
  ...XPATHS,
  'reference="web-m"',
  'reference="g"',
  'object-type="primitive"',
  'object-type="nvpair" attribute="value"',
  'object-type="rsc_location" attribute="rsc-pattern"',
];

const DB = '<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/>';
const DB_OPEN = DB.replace('/>', '>');
const EDITS: Readonly<Record<string, readonly [RegExp | string, string]>> = {
  'a meta attribute': ['value="Started"', 'value="Stopped"'],
  'a password': ['value="secret"', 'value="other"'],
  'a new pair': [
    '<nvpair id="web-m-tr"',
    '<nvpair id="n" name="is-managed" value="no"/><nvpair id="web-m-tr"',
  ],
  'a pair less': [/<nvpair id="web-m-tr".*?\/>/, ''],
  'a block less': [/<instance_attributes id="web-i">.*?<\/instance_attributes>/s, ''],
  'a new block': [
    DB,
    `${DB_OPEN}<meta_attributes id="db-m"><nvpair id="t" name="target-role" value="Stopped"/></meta_attributes></primitive>`,
  ],
  'an empty block': [DB, `${DB_OPEN}<meta_attributes id="db-m"/></primitive>`],
  'a new resource': ['<group id="g">', `${DB.replace('db', 'new')}<group id="g">`],
  'a group less': [/<group id="g">.*?<\/group>/s, ''],
  'another agent': ['type="IPaddr2"', 'type="Dummy"'],
  'a constraint': ['score="10"', 'score="20"'],
  'a new constraint': ['<constraints>', '<constraints><rsc_location id="l2" rsc="db" node="n1" score="5"/>'],
  'a constraint less': [/<rsc_location.*?\/>/, ''],
  'a node': ['name="standby" value="off"', 'name="standby" value="on"'],
  'an option': ['value="stop"', 'value="freeze"'],
  'an access rule': [
    '<acl_target id="games">',
    '<acl_target id="lp"><role id="r"/></acl_target><acl_target id="games">',
  ],
  'a tag': ['</acls>', '</acls><tags><tag id="t1"><obj_ref id="web"/></tag></tags>'],
};

/** Returns a function that picks list elements pseudo-randomly, reproducibly for a given seed. */
function seededPicker(seed: number): <T>(list: readonly T[]) => T {
  let state = seed;
  return (list) => {
    state = (state * 48_271) % 2_147_483_647;
    return list[state % list.length]!;
  };
}

function randomCib(pick: <T>(list: readonly T[]) => T, count: number, kinds: readonly string[]): string {
  const rules = Array.from(
    { length: count },
    (_, at) => `<acl_permission id="p${at}" kind="${pick(kinds)}" ${pick(SELECTORS)}/>`,
  );
  return CONFIGURATION.replace('RULES', rules.join('\n'));
}

function cibadmin(cib: string, ...args: string[]) {
  const file = join(directory, 'cib.xml');
  writeFileSync(file, cib);
  rmSync(`${file}.sig`, { force: true });
  const env = { PATH: process.env.PATH, CIB_file: file, CIB_user: 'games' };
  return spawnSync('cibadmin', args, { env, encoding: 'utf8' });
}

function effectivePermissionsOf(cib: string, rules = cib): EffectivePermissions {
  const permissions = permissionsOf(parseCib(rules).configuration, { user: 'games', groups: [] });
  // Pacemaker shows a password to every reader. `hidden-values.test.ts` tests that difference.
  return new EffectivePermissions(readXml(cib), permissions, () => false);
}

describe.runIf(INSTALLED)("ACLs have the same meaning as in Pacemaker's cibadmin", () => {
  test(`the same elements are visible in ${ROUNDS} random configurations`, () => {
    const pick = seededPicker(11);
    for (let round = 0; round < ROUNDS; round++) {
      const cib = randomCib(pick, 1 + (round % 4), ['read', 'read', 'write', 'deny']);
      const { stdout, signal } = cibadmin(cib, '--query');
      // cibadmin crashes if one denied element is nested in another.
      if (signal !== null) continue;
      const seen = effectivePermissionsOf(cib).visible();
      const shown = seen === undefined ? '' : formatXml(seen);
      expect({ round, shown }).toEqual({ round, shown: stdout.replaceAll('&apos;', "'") });
    }
  });

  test(`the same edits are permitted in ${ROUNDS} random changes`, () => {
    const pick = seededPicker(12);
    const verdicts = new Set<boolean>();
    for (let round = 0; round < ROUNDS; round++) {
      const cib = randomCib(pick, 1 + (round % 4), ['read', 'write', 'write', 'write', 'deny']);
      const edit = pick(Object.keys(EDITS));
      const next = cib.replace(...EDITS[edit]!);
      writeFileSync(join(directory, 'next.xml'), next);
      const { stderr, signal } = cibadmin(cib, '--replace', '--xml-file', join(directory, 'next.xml'));
      if (signal !== null) continue;
      const refused =
        refusedEdit(effectivePermissionsOf(cib), effectivePermissionsOf(next, cib)) !== undefined;
      const wasRefused = stderr.includes('Permission denied');
      // Pacemaker lets every user create elements that have only an id.
      const isStricter = refused && (edit === 'a tag' || edit === 'an empty block');
      expect({ round, edit, refused }).toEqual({ round, edit, refused: wasRefused || isStricter });
      verdicts.add(refused);
    }
    expect(verdicts.size).toBe(2);
  });

  test('the ACLs of a group apply to its listed members', () => {
    const cib = CONFIGURATION.replace('RULES', '<acl_permission id="p" kind="read" xpath="/cib"/>');
    const forGroup = cib.replaceAll('acl_target', 'acl_group');
    const { configuration } = parseCib(forGroup);
    expect(permissionsOf(configuration, { user: 'x', groups: ['games'] })).toHaveLength(1);
    expect(permissionsOf(configuration, { user: 'games', groups: [] })).toHaveLength(0);
    // The group `games` lists no members, and having it as the primary group is not enough.
    expect(cibadmin(forGroup, '--query').stderr).toContain('Permission denied');
  });
});

test('reordering a group requires write permission on it', () => {
  const cib = CONFIGURATION.replace('RULES', '<acl_permission id="p" kind="read" xpath="/cib"/>');
  const swapped = cib.replace(/(<primitive id="db".*?\/>)\s*(<primitive id="ip".*?<\/primitive>)/s, '$2$1');
  expect(swapped).not.toBe(cib);
  expect(refusedEdit(effectivePermissionsOf(cib), effectivePermissionsOf(swapped))).toBe('reorder group g');
});
