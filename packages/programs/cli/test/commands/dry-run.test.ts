// @module-tag system

import { ControlClient } from '@holdfast/client';
import { parseCib } from '@holdfast/formats';
import { applyChange, changeFromJson, HoldfastError } from '@holdfast/model';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Configure } from '../../src/commands/configure/index.ts';
import { Drill } from '../../src/commands/drill/index.ts';
import { Pcs } from '../../src/commands/pcs.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

let server: FakeControlServer;
beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
  await runAt(server.socket, Configure, ['primitive', 'web', 'ocf:heartbeat:Dummy']);
});
afterEach(() => {
  process.exitCode = 0;
  vi.restoreAllMocks();
  return server.close();
});

beforeEach(() => {
  const member = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const now = parseCib(`<cib validate-with="pacemaker-3.9" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></resources>
    <constraints/></configuration><status>
    <node_state id="1" uname="n1" ${member}><lrm id="1"><lrm_resources>
    <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
    <lrm_rsc_op id="web_last_0" operation="start" interval="0" call-id="2" rc-code="0" op-status="0"
    transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/></lrm_resource></lrm_resources></lrm></node_state>
    <node_state id="2" uname="n2" ${member}/></status></cib>`);
  vi.spyOn(ControlClient.prototype, 'preview').mockImplementation(async (change) => {
    const after = applyChange(server.state, changeFromJson(change));
    if (after instanceof HoldfastError) throw after;
    return { now, after: { configuration: { constraints: after.configuration.constraints } } };
  });
});

test('a dry run of a move drill shows the move, and leaves no ban', async () => {
  const { code, out } = await runAt(server.socket, Drill, ['web', '--dry-run']);
  expect([code, out]).toEqual([0, expect.stringMatching(/expected effects:\n.*web.*n1.*n2/)]);
  expect(server.state.configuration.constraints).toEqual([]);
});

test('a dry run of a move drill is refused if the resource would not recover, or does not run', async () => {
  await runAt(server.socket, Configure, ['location', 'ban', 'web', '-inf:', 'n2']);
  const stuck = await runAt(server.socket, Drill, ['web', '--dry-run']);
  expect([stuck.code, stuck.err]).toEqual([78, expect.stringMatching(/would not recover.*web/)]);
  expect((await runAt(server.socket, Drill, ['wbe', '--dry-run'])).err).toContain('wbe is not running');
});

test.each([[[]], [['--kind', 'kill']], [['--kind', 'node', '--when', 'daily 03:00']]])(
  'a dry run of a drill with %j requests nothing',
  async (flags) => {
    const { out } = await runAt(server.socket, Drill, ['web', '--dry-run', ...flags]);
    expect(server.requests).toEqual([]);
    expect(out).toContain('nothing was changed');
  },
);

test('pcs refuses a dry run of a command that runs an agent', async () => {
  const { err } = await runAt(server.socket, Pcs, ['resource', 'debug-stop', 'web', '--dry-run']);
  expect(err).toContain('do not accept --dry-run');
});
