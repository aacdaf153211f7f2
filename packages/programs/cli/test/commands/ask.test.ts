// @module-tag system

import { parseCib } from '@holdfast/formats';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Configure } from '../../src/commands/configure/index.ts';
import { Drill } from '../../src/commands/drill/index.ts';
import { NodeStandby } from '../../src/commands/node/standby.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

let server: FakeControlServer;
beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
});
afterEach(() => {
  process.exitCode = 0;
  return server.close();
});

const paths = () => server.requests.map(({ path }) => path);

test.each([[['--kind', 'kill']], [['--kind', 'node', '--when', 'daily 03:00']]])(
  'a drill with %j and --ask needs --yes, because it may fence a node',
  async (flags) => {
    server.response = { planned: { name: 'web', zone: 'UTC', when: 'daily 03:00', nextMs: 0 } };
    const { err } = await runAt(server.socket, Drill, ['web', '--ask', ...flags]);
    expect([paths(), err]).toEqual([[], expect.stringContaining('not confirmed')]);
    await runAt(server.socket, Drill, ['web', '--ask', '--yes', ...flags]);
    expect(paths()).toHaveLength(1);
  },
);

test('a node drill is refused if the resource has moved since the node was confirmed', async () => {
  await runAt(server.socket, Configure, ['primitive', 'web', 'ocf:heartbeat:Dummy']);
  const nodes = ['n1', 'n2'];
  server.alter = (status) => {
    const now = nodes.splice(0, 1);
    return { ...status, resources: status.resources.map((each) => ({ ...each, nodes: now })) };
  };
  const { err } = await runAt(server.socket, Drill, ['web', '--kind', 'node', '--yes']);
  expect(err).toContain('web has left n1');
  expect(paths()).not.toContain('/v1/drill');
});

test('node standby --until-reboot --ask needs --yes only if a resource would stay stopped', async () => {
  const member = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const cluster = (constraints: string) =>
    parseCib(`<cib validate-with="pacemaker-3.9" have-quorum="1"><configuration>
      <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/>
      </cluster_property_set></crm_config><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
      <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></resources>
      <constraints>${constraints}</constraints></configuration><status>
      <node_state id="1" uname="n1" ${member}><lrm id="1"><lrm_resources>
      <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="web_last_0" operation="start" interval="0" call-id="2" rc-code="0" op-status="0"
      transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/></lrm_resource></lrm_resources></lrm></node_state>
      <node_state id="2" uname="n2" ${member}/></status></cib>`);
  const standby = (...flags: string[]) =>
    runAt(server.socket, NodeStandby, ['n1', '--until-reboot', '--wait', '0', '--ask', ...flags]);
  server.information = cluster('<rsc_location id="ban" rsc="web" node="n2" score="-INFINITY"/>');
  expect((await standby()).err).toMatch(/not confirmed.*web/);
  expect(paths()).toEqual([]);
  expect(await standby('--yes')).toMatchObject({ code: 0, out: 'n1: standby until it restarts\n' });
  server.information = cluster('');
  expect(await standby()).toMatchObject({ code: 0, out: 'n1: standby until it restarts\n' });
});
