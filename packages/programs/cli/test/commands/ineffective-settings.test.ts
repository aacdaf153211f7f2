import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MOVED_OPTIONS } from '@holdfast/formats';
import { importPacemaker } from '@holdfast/importers';
import { CLUSTER_OPTIONS, OPERATION_META, RESOURCE_META, SETTINGS, type SettingKind } from '@holdfast/model';
import { afterAll, expect, test } from 'vitest';
import { ConfigureLoad } from '../../src/commands/configure/load.ts';
import { Pcs } from '../../src/commands/pcs.ts';
import { Verify } from '../../src/commands/verify.ts';
import { runCommand } from '../run-command.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-ineffective-'));
afterAll(() => rmSync(directory, { recursive: true }));

type Pairs = readonly (readonly [name: string, value: string])[];

const DUMMY = 'class="ocf" provider="pacemaker" type="Dummy"';
const WEB = `<primitive id="web" ${DUMMY}/>`;
const block = (pairs: Pairs, tag = 'meta_attributes') =>
  `<${tag} id="set">${pairs.map(([name, value], at) => `<nvpair id="p${at}" name="${name}" value="${value}"/>`).join('')}</${tag}>`;
const cib = ({ options = '', resources = '', more = '' }) =>
  `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config>${options}</crm_config><nodes/>
<resources>${resources}</resources><constraints/>${more}</configuration><status/></cib>`;
const withOperation = (rest: string) =>
  cib({
    resources: `<primitive id="web" ${DUMMY}><operations><op id="o" name="monitor" interval="5s" ${rest}</op></operations></primitive>`,
  });
const withDevice = (pairs: Pairs, tag?: string) =>
  cib({ resources: `<primitive id="power" class="stonith" type="fence_x">${block(pairs, tag)}</primitive>` });
const withOptions = (pairs: Pairs) => cib({ options: block(pairs, 'cluster_property_set') });

const PLACES: readonly (readonly [string, SettingKind, (pairs: Pairs) => string])[] = [
  ['a property set', 'option', withOptions],
  [
    'a primitive',
    'meta',
    (pairs) => cib({ resources: `<primitive id="web" ${DUMMY}>${block(pairs)}</primitive>` }),
  ],
  [
    'a template',
    'meta',
    (pairs) => cib({ resources: `<template id="t" ${DUMMY}>${block(pairs)}</template>` }),
  ],
  ['a group', 'meta', (pairs) => cib({ resources: `<group id="g">${block(pairs)}${WEB}</group>` })],
  [
    'a clone',
    'meta',
    (pairs) => cib({ resources: `<clone id="c">${block([...pairs, ['clone-max', '1']])}${WEB}</clone>` }),
  ],
  ['rsc_defaults', 'meta', (pairs) => cib({ more: `<rsc_defaults>${block(pairs)}</rsc_defaults>` })],
  ['op_defaults', 'op', (pairs) => cib({ more: `<op_defaults>${block(pairs)}</op_defaults>` })],
  ['the meta attributes of an operation', 'op', (pairs) => withOperation(`>${block(pairs)}`)],
  ['a fence device', 'device', (pairs) => withDevice(pairs, 'instance_attributes')],
];

/** Returns a valid value of a setting other than the implied one. */
function sampleValue(kind: SettingKind, name: string, implied: string | undefined): string {
  const type = { option: CLUSTER_OPTIONS, meta: RESOURCE_META, op: OPERATION_META, device: undefined }[
    kind
  ]?.get(name);
  const values = type === 'boolean' ? ['true', 'false'] : typeof type === 'object' ? type : ['5'];
  return values.find((each) => each !== implied) ?? '';
}

/** Returns what loading, `verify` and the import print about a CIB. */
async function reportsOf(text: string): Promise<string[]> {
  const [file, target] = [join(directory, 'new.xml'), join(directory, 'cib.xml')];
  writeFileSync(file, text);
  writeFileSync(target, cib({}));
  const load = await runCommand(ConfigureLoad, ['update', file, '--file', target]);
  const verify = await runCommand(Verify, [file]);
  const { notes } = importPacemaker({
    cib: { name: 'cib.xml', text },
    resolve: () => undefined,
    md5: String,
  });
  return [load, verify, notes.filter(({ outcome }) => outcome !== 'kept')].map((each) =>
    JSON.stringify(each),
  );
}

test.each(PLACES)(
  'loading, verify and the import name the alternative to each setting in %s',
  async (_, kind, write) => {
    // A cluster refuses `remote-node`, and the import converts it. Moved options are converted too.
    const entries = [...SETTINGS[kind]].flatMap(([name, entry]) =>
      !entry || entry.isInformation || name === 'remote-node' || name in MOVED_OPTIONS
        ? []
        : [{ name, ...entry }],
    );
    for (const at of [0, 1]) {
      const due = entries.filter(({ only }) => at < (only?.length ?? 1));
      if (due.length === 0) continue;
      const pairs = due.map(
        ({ name, only, implied }) => [name, only?.[at] ?? sampleValue(kind, name, implied)] as const,
      );
      for (const report of await reportsOf(write(pairs)))
        for (const { name, advice } of due)
          expect(report.replace(/=[\w-]+ has/g, ' has')).toContain(`${name} has no effect: ${advice}`);
    }
  },
);

test.each([
  withOptions([
    ['startup-fencing', 'Yes'],
    ['transition-delay', '0s'],
    ['dc-version', '3.0.0'],
    ['have-watchdog', 'false'],
    ['no-quorum-policy', 'stop'],
  ]),
  withOperation('enabled="false" record-pending="true" description="checks" on-fail="restart">'),
  withDevice([['requires', 'quorum']]),
  cib({ resources: `<clone id="c">${block([['requires', 'quorum']])}${WEB}</clone>` }),
])('a value that describes what Holdfast does causes no warning (%#)', async (text) => {
  for (const report of await reportsOf(text)) expect(report).not.toContain('has no effect');
});

test('the warnings depend on where a setting is written', async () => {
  for (const report of await reportsOf(
    cib({ more: `<op_defaults>${block([['enabled', 'false']])}</op_defaults>` }),
  ))
    expect(report).toContain('enabled=false has no effect');
  for (const report of await reportsOf(withOperation('record-pending="false">')))
    expect(report).toContain('record-pending=false has no effect');
  for (const report of await reportsOf(withOperation('interval-origin="yesterday">')))
    expect(report).toContain('interval-origin=yesterday has no effect');
  const rule = '<rule id="r" score="0"><date_expression id="d" operation="gt" start="2020-01-01"/></rule>';
  for (const report of await reportsOf(
    withOptions([['enable-acl', 'true']]).replace('<nvpair', `${rule}<nvpair`),
  ))
    expect(report).toContain('enable-acl has no effect in a property set with a date rule');
});

test('pcs sets an option without effect, and its alternative, without --force', async () => {
  const file = join(directory, 'pcs.xml');
  writeFileSync(file, cib({}));
  for (const pair of ['load-threshold=80%', 'node-action-limit=4'])
    await runCommand(Pcs, ['property', 'set', pair, '--file', file]);
  expect(readFileSync(file, 'utf8')).toMatch(/load-threshold.*node-action-limit/s);
});
