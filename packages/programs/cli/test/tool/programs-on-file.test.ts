import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runPacemakerCommand } from '../../src/tool/run-pacemaker-command.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-programs-'));
const file = join(directory, 'cib.xml');
const option = (name: string, value: string) => `<nvpair id="o-${name}" name="${name}" value="${value}"/>`;

function cib(options: string, resources = ''): string {
  const sets = `<cluster_property_set id="o">${options}</cluster_property_set>`;
  const header = 'validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"';
  return `<cib ${header} have-quorum="1" dc-uuid="1"><configuration><crm_config>${sets}</crm_config>
<nodes><node id="1" uname="n1"/></nodes><resources>${resources}</resources><constraints/></configuration>
<status/></cib>`;
}

const WITHOUT_FENCING = option('stonith-enabled', 'false');
const CLONE = '<clone id="all"><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></clone>';

beforeAll(() => {
  const known = option('cluster-infrastructure', 'corosync') + option('dc-version', '2.1.5');
  writeFileSync(file, cib(WITHOUT_FENCING + known, CLONE));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const verify = (...args: readonly string[]) => runPacemakerCommand('crm_verify', args, { file });

test('crm_verify prints nothing for a valid configuration, and otherwise exits with a specific code', async () => {
  const silent = { code: 0, stdout: '', stderr: '' };
  expect(await verify('-x', file)).toEqual(silent);
  expect(await verify('-L')).toEqual(silent);
  expect(await verify('-X', cib(WITHOUT_FENCING))).toEqual(silent);
  expect(await verify('-X', cib(''))).toMatchObject({ code: 78, stdout: '' });
  expect((await verify('-X', cib(''))).stderr).toContain(
    'fencing is enabled, but no fence device is configured',
  );
  expect(await verify('-X', '<nodes/>')).toMatchObject({ code: 76 });
  expect(await verify('-x', join(directory, 'nothing.xml'))).toMatchObject({ code: 1 });
  expect(await verify()).toMatchObject({ code: 1 });
});

test('crm_mon shows the DC recorded in a file and omits a stopped clone', async () => {
  const { stdout } = await runPacemakerCommand('crm_mon', ['-1'], { file });
  expect(stdout).toContain(
    '  * Stack: corosync\n  * Current DC: n1 (version 2.1.5) - partition with quorum\n',
  );
  expect(stdout).toContain('Active Resources:\n  * No active resources\n');
});

test('crm_mon --resource also filters the XML output', async () => {
  const { stdout } = await runPacemakerCommand('crm_mon', ['--output-as=xml', '--resource=other'], { file });
  expect(stdout).toContain('<pacemaker-result');
  expect(stdout).not.toContain('id="web"');
});

test.each([
  ['crm_mon', ['-1', '--output-as=xml']],
  ['crm_resource', ['--list', '--output-as=xml']],
])('%s writes every instance of a globally unique clone, and bundles, in XML', async (program, args) => {
  const unique = `<meta_attributes id="m">${option('globally-unique', 'true')}${option('clone-max', '2')}</meta_attributes>`;
  const bundle = '<bundle id="box"><podman image="localhost/box" replicas="2"/></bundle>';
  const kinds = join(directory, 'kinds.xml');
  writeFileSync(kinds, cib(WITHOUT_FENCING, CLONE.replace('<primitive', `${unique}<primitive`) + bundle));
  const { stdout } = await runPacemakerCommand(program, args, { file: kinds });
  expect(stdout).toContain('<clone id="all" multi_state="false" unique="true"');
  expect(stdout).toContain('<bundle id="box" type="podman" image="localhost/box"');
  const ids = [...stdout.matchAll(/<resource id="([^"]*)"/g)].map(([, id]) => id);
  expect(ids).toEqual(['web:0', 'web:1', 'box-podman-0', 'box-podman-1']);
});
