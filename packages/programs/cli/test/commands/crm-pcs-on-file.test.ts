import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Crm } from '../../src/commands/crm.ts';
import { Pcs } from '../../src/commands/pcs.ts';
import { runPacemakerCommand } from '../../src/tool/run-pacemaker-command.ts';
import { runCommand } from '../run-command.ts';

const dummy = (id: string): string => `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`;
/** A CIB in which `web` has failed on n1 and an ACL user is also named `web`. */
const CIB = `<cib validate-with="pacemaker-3.9" epoch="4" num_updates="7" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>${['web', 'db', 'mail'].map(dummy).join('')}</resources>
    <constraints><rsc_location id="l" rsc="web" node="n1" score="5"/></constraints>
    <acls><acl_role id="ops"><acl_permission id="ops-read" kind="read" xpath="/cib"/></acl_role>
      <acl_target id="web"><role id="ops"/></acl_target></acls>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="status-1">
        <nvpair id="status-1-c" name="fail-count-web#monitor_10000" value="2"/>
      </instance_attributes></transient_attributes>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>`;

describe('crm and pcs commands on a CIB file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-typed-file-'));
  const file = join(directory, 'cib.xml');
  const text = (): string => readFileSync(file, 'utf8');
  const type = (program: typeof Crm | typeof Pcs, line: string) =>
    runCommand(program, [...line.split(' '), '--file', file]);

  beforeEach(() => writeFileSync(file, CIB));
  afterEach(() => {
    process.exitCode = 0;
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test('crm resource failcount sets the fail count of each failed operation', async () => {
    expect(await type(Crm, 'resource failcount web set n1 5')).toMatchObject({ code: 0 });
    expect(text()).toContain('name="fail-count-web#monitor_10000" value="5"');
    expect((await type(Crm, 'resource failcount web set n1 much')).err).toContain(
      'invalid fail count "much"',
    );
    const { err } = await type(Crm, 'resource failcount db set n1 5');
    expect(err).toContain(
      'db has not failed on n1; to mark it as failed, run "holdfast tool crm_resource --fail -r db -N n1"',
    );
  });

  test('crm configure assist creates a template and a weak bond', async () => {
    expect(await type(Crm, 'configure assist template db mail')).toMatchObject({ code: 0 });
    expect(text()).toContain(
      '<template id="template-dummy-1" class="ocf" provider="pacemaker" type="Dummy"/>',
    );
    expect(text()).toContain('<primitive id="db" template="template-dummy-1"/>');
    expect((await type(Crm, 'configure assist template db')).err).toContain(
      'db is already based on a template',
    );
    expect(await type(Crm, 'configure assist weak-bond db mail')).toMatchObject({ code: 0 });
    expect(text()).toContain('<primitive id="place-dummy-1" class="ocf" provider="heartbeat" type="Dummy"/>');
    expect(text()).toMatch(/<resource_ref id="db"\/>\s*<resource_ref id="mail"\/>/);
  });

  test('crm cibstatus simulates events without changing the file', async () => {
    expect((await type(Crm, 'cib cibstatus node n1 burning')).err).toContain(
      'node NODE online|offline|unclean',
    );
    expect(await type(Crm, 'cibstatus ticket T grant')).toMatchObject({ code: 0 });
    expect(text()).toBe(CIB);
  });

  test('an ACL user with the same name as a resource is preserved', async () => {
    expect(await type(Crm, 'resource meta web set priority 5')).toMatchObject({ code: 0 });
    expect(text()).toContain('<acl_target id="web">');
    expect(text()).toContain('name="priority"');
    expect(text()).toContain('<rsc_location id="l" rsc="web"');
    expect((await type(Pcs, 'acl user create db ops')).err).toContain('assign the roles to a system group');
  });

  test('the output of a tool goes to the file named by --output-to', async () => {
    const answer = await runPacemakerCommand(
      'crm_attribute',
      ['-n', 'stonith-enabled', '--output-to=out.txt'],
      {
        file,
      },
    );
    expect(answer).toMatchObject({ code: 0, report: { file: 'out.txt' } });
    expect(answer.stdout).toBe('scope=crm_config  name=stonith-enabled value=false\n');
    const refused = await runPacemakerCommand('crm_attribute', ['-n', 'x', '--output-as=xml'], { file });
    expect(refused).toMatchObject({ code: 105, stderr: '' });
    expect(refused.stdout).toContain('<status code="105" message="No such object">');
  });
});
