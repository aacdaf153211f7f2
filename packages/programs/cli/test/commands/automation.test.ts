// @module-tag system

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, test } from 'vitest';
import { runPacemakerCommand } from '../../src/tool/run-pacemaker-command.ts';
import { runById } from '../run-by-id.ts';

const CIB = `<cib validate-with="pacemaker-3.9" epoch="4" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources>${['a', 'b'].map((id) => `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`).join('')}</resources>
<constraints><rsc_location id="status-page" rsc="a" node="n1" score="5"/></constraints>
<tags>${['t', 'u'].map((id) => `<tag id="${id}"><obj_ref id="a"/><obj_ref id="b"/></tag>`).join('')}</tags>
</configuration><status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member"/></status></cib>`;

const directory = mkdtempSync(join(tmpdir(), 'holdfast-automation-'));
const file = join(directory, 'cib.xml');
const other = join(directory, 'other');
const text = () => readFileSync(file, 'utf8');
const cibadmin = async (...args: string[]) => (await runPacemakerCommand('cibadmin', args, { file })).code;

async function succeed(id: string, ...args: string[]): Promise<string> {
  const { code, out, err } = await runById(id, [...args, id === 'pcs' ? '-f' : '--file', file]);
  expect(code, out + err).toBe(0);
  return out;
}
const pcs = (line: string) => succeed('pcs', ...line.split(' '));

beforeEach(() => writeFileSync(file, CIB));
afterEach(() => {
  process.exitCode = 0;
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

// crmsh 4.4 stores the same for the first six arguments.
test.each([
  ['fake="abc"', 'abc'],
  ["fake='abc'", 'abc'],
  ['"fake=abc"', 'abc'],
  ['fake=a"b"c', 'abc'],
  ['fake="a\\"b"', 'a"b'],
  ['fake=a "b" c', 'a "b" c'],
  ['fake=""', ''],
  ["fake=it's", "it's"],
  ['fake={"a":1}', '{"a":1}'],
])('crm stores the argument %s as %s', async (argument, value) => {
  await succeed('crm', 'configure', 'primitive', 'c', 'Dummy', 'params', argument, 'meta', 'priority=1');
  expect(text().replaceAll('&quot;', '"').replaceAll('&apos;', "'")).toContain(
    `name="fake" value="${value}"/>`,
  );
});

test('an XPath edit is judged by what it selects', async () => {
  expect(await cibadmin('-d', '-f', '-A', '//*[@uname="n1"]')).toBe(3);
  expect(await cibadmin('-M', '-A', '//*[@join]', '-X', '<node_state join="down"/>')).toBe(3);
  expect(text()).toBe(CIB);
  expect(await cibadmin('-D', '-A', '//*[@id="status-page"]')).toBe(0);
  expect(await cibadmin('-D', '-A', '//tag[@id="u"]/obj_ref[@id="a"]')).toBe(0);
  expect(await succeed('configure:show', 'type:tag')).toMatch(/^tag t:? a b\ntag u:? b\n$/);
  expect(await cibadmin('-R', '-A', '//tag[1]', '-X', '<tag id="v"><obj_ref id="a"/></tag>')).toBe(0);
  expect(text()).not.toMatch(/status-page|id="t"/);
  expect(text()).toMatch(/<tag id="v">.*<node_state id="1"/s);
});

test('a location with two rules survives an edit and a round trip through XML', async () => {
  await succeed('configure', 'location two a rule 5: rack eq 1 rule 6: rack eq 2');
  expect(await cibadmin('-D', '-A', '//tag')).toBe(0);
  writeFileSync(other, await succeed('configure:show', 'xml'));
  expect(readFileSync(other, 'utf8')).toContain('validate-with="pacemaker-3.9" epoch="6"');
  await succeed('configure:load', 'replace', other);
  expect(await succeed('configure:show', 'two')).toMatch(/rack eq 1.*rack eq 2/s);
});

test('pcs answers what automation asks', async () => {
  expect((await pcs('--version --full')).split('\n')[1]).toContain('pcmk.cib.roles.promoted-unpromoted');
  expect(await pcs('property show dc-version')).toContain('dc-version: 2.1.5');
  await pcs('resource op add a nothing timeout=5s');
  await pcs('constraint order start a then start b INFINITY kind=Optional');
  expect(text()).toMatch(/name="nothing".*kind="Optional"/s);
});

test('commands take full host names', async () => {
  await pcs('constraint location b prefers n2.example.com=5');
  await pcs('constraint location b prefers n2.example.com=6');
  await pcs('node attribute n2.example.com peer=n1.example.com');
  await succeed('node:attribute', 'N1.example.com', 'set', 'rack', '1');
  expect(text().match(/rsc="b" node="n2"/g)).toHaveLength(1);
  expect(text()).toMatch(/name="rack".*uname="n2".*value="n1.example.com"/s);
});

test('a simulated failure and an example take full host names', async () => {
  expect((await runById('simulate', [file, '--node-fail', 'n1.example.com'])).out).toBe(
    (await runById('simulate', [file, '--node-fail', 'n1'])).out,
  );
  const values = ['--set', 'address=192.0.2.10', '--set', 'power=none', '--set', 'unit=nginx'];
  await succeed('example', 'hot-standby', '--nodes', 'n1.example.com,n2.example.com', ...values, '--load');
  expect(text()).toContain('192.0.2.10');
  expect(text()).not.toContain('example.com');
});

test('files with full host names are stored with node names, and then match', async () => {
  writeFileSync(
    other,
    `node n1.example.com attributes rack=1
    primitive a Dummy
    primitive pdu stonith:fence_x meta provides=power params pcmk_host_map="n1.example.com:n1.example.com;n9.example.com:9"
    location here a 5: n1.example.com
    location ruled a rule 5: #uname eq n2.example.com
    fencing_topology n1.example.com: pdu`,
  );
  expect(await succeed('configure:apply', other)).toContain('n1.example.com is stored as n1');
  const shown = await succeed('configure:show');
  for (const part of ['n1:n1.example.com;n9.example.com:9', 'a 5: n1\n', 'eq n2\n', 'n1: pdu'])
    expect(shown).toContain(part);
  expect(text().match(/<node /g)).toHaveLength(2);
  await succeed('configure:apply', other, '--check');
  await succeed('configure:load', other);
  expect(await succeed('configure:show')).toBe(shown);
});

test.each(['n1.east.example:1;n1.west.example:2', 'n1:1;n1.west.example:2'])(
  'the namesakes in %s stay apart',
  async (map) => {
    await succeed(
      'configure',
      `primitive pdu stonith:fence_x meta provides=power params pcmk_host_map="${map}"`,
    );
    expect(text()).toContain(map);
  },
);

test('an edit does not reinterpret a stored host name', async () => {
  writeFileSync(file, CIB.replace('node="n1"', 'node="n1.example.com"'));
  await pcs('property set batch-limit=3');
  expect(text()).toContain('node="n1.example.com"');
});
