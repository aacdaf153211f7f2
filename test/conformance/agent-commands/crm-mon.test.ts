// @module-tag system

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { HoldfastError } from '@holdfast/model';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Cluster } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const SCHEMA = '/usr/share/pacemaker/api/api-result-2.25.rng';

/** Pacemaker's output for the same configuration. */
const OPTIONS =
  '<cluster_options stonith-enabled="false" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" ' +
  'stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>';

describe('crm_mon', () => {
  const world = new InMemoryWorld();
  beforeAll(() => bootRecordedCluster(world));

  const monitor = (...args: string[]) => call('crm_mon', ...args);

  async function call(program: string, ...args: string[]): Promise<string> {
    const asked = { program, args, environment: {} };
    const { code, stdout, stderr } = await runProgram(asked, viewOf(world, 'n2'));
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    return stdout;
  }

  test('prints the XML elements that agents search for', async () => {
    for (const form of ['--output-as=xml', '--as-xml']) {
      const text = await monitor('-1', form);
      expect(text).toMatch(/<node name="n1" .* online="true"/);
      expect(text).toMatch(
        /<resource id="db" .* role="Promoted".* active="true".* orphaned="false".* failed="false"/,
      );
      expect(text).toMatch(/<resource id="off" .* role="Stopped" target_role="Stopped" active="false"/);
      expect(text).toContain(OPTIONS);
    }
  });

  test('prints XML for agents even when there is no leader', async () => {
    const view = viewOf(world, 'n2');
    const request: Cluster['request'] = (asked) =>
      asked.kind === 'preview' ? new Promise(() => undefined) : view.request(asked);
    const asked = { program: 'crm_mon', args: ['-1', '--output-as=xml'], environment: {} };
    const { code, stdout } = await runProgram(asked, { ...view, request });
    expect(code).toBe(0);
    expect(stdout).toMatch(/<resource id="db" .* role="Promoted"/);
    expect(stdout).toContain('<attribute name="master-db" value="10"/>');
  });

  test('lists the promoted instance of an unclean node in XML while there is no leader', async () => {
    const view = viewOf(world, 'n2');
    const report = await view.status();
    const nodes = report.nodes.map((node) =>
      node.name === 'n3' ? { ...node, state: 'unclean' as const } : node,
    );
    const cluster: Cluster = {
      ...view,
      status: async () => ({ ...report, leader: null, nodes }),
      request: async () => ({ ok: false, error: new HoldfastError('NO_LEADER').toJSON() }),
    };
    const { stdout } = await runProgram({ program: 'crm_mon', args: ['-1X'], environment: {} }, cluster);
    expect(stdout).toMatch(/<node name="n3" id="3" online="false" .* unclean="true"/);
    expect(stdout).toMatch(/<resource id="db" .* role="Promoted" active="true".*\n *<node name="n3"/);
  });

  test("prints Pacemaker's text formats, both the full and the one-line status", async () => {
    const text = await monitor('-1r');
    expect(text.slice(text.indexOf('Node List:'))).toBe(`Node List:
  * Online: [ n1 n2 n3 ]

Full List of Resources:
  * d1\t(ocf:pacemaker:Dummy):\t Started n1
  * off\t(ocf:pacemaker:Dummy):\t Stopped (disabled)
  * Clone Set: db-clone [db] (promotable):
    * Promoted: [ n3 ]
    * Unpromoted: [ n1 n2 ]
`);
    expect(await monitor('-1A')).toMatch(
      /Active Resources:\n.* Started n1\n.*:\n.* n3 \]\n.* n2 \]\n\nNode Attributes:\n {2}\* Node: n3:\n/,
    );
    expect(await monitor('-1s')).toBe('CLUSTER OK: 3 nodes online, 5 resource instances configured\n');
  });

  test('groups resources by node, in text and in HTML', async () => {
    const text = await monitor('-1nr');
    expect(text.slice(text.indexOf('Node List:'))).toBe(`Node List:
  * Node n1: online:
    * Resources:
      * d1\t(ocf:pacemaker:Dummy):\t Started
      * db\t(ocf:pacemaker:Stateful):\t Unpromoted
  * Node n2: online:
    * Resources:
      * db\t(ocf:pacemaker:Stateful):\t Unpromoted
  * Node n3: online:
    * Resources:
      * db\t(ocf:pacemaker:Stateful):\t Promoted

Inactive Resources:
  * off\t(ocf:pacemaker:Dummy):\t Stopped (disabled)
`);
    const html = await monitor('-1nr', '--output-as=html');
    expect(html).toMatch(
      /<h3>n3:<\/h3>[\s\S]*<h3>Resources<\/h3>\n<ul><li><span class="rsc-ok">db\t.* Promoted<\/span>/,
    );
    expect(html.match(/<h2>[^<]*/g)).toEqual([
      '<h2>Cluster Summary',
      '<h2>Node List',
      '<h2>Inactive Resources',
    ]);
  });

  test('crmadmin and stonith_admin report the DC and the fencing history', async () => {
    expect(await call('crmadmin', '-D')).toBe('Designated Controller is: n1\n');
    expect(await call('crmadmin', '-S', 'n1')).toBe('Controller on n1 in state S_IDLE: ok\n');
    expect(await call('crmadmin', '-S', 'n2')).toBe('Controller on n2 in state S_NOT_DC: ok\n');
    expect(await call('crmadmin', '--dc_lookup', '-q')).toBe('n1\n');
    expect(await call('crmadmin', '-P')).toContain("Status of pacemakerd: 'Pacemaker is running'");
    expect(await call('crmadmin', '-N')).toContain('cluster node: n3 (3)\n');
    expect(await call('stonith_admin', '-H', 'n1')).toBe('0 events found\n');
  });

  test.skipIf(!existsSync(SCHEMA) || !existsSync('/usr/bin/xmllint'))(
    "prints XML that validates against Pacemaker's API schema",
    async () => {
      const texts = [
        await monitor('-1', '--output-as=xml'),
        await call('stonith_admin', '-H', '*', '--output-as', 'xml'),
        await call('crmadmin', '-N', '--output-as=xml'),
        await call('crmadmin', '-S', 'n1', '--output-as=xml'),
        await call('crmadmin', '-D', '--output-as=xml'),
      ];
      for (const text of texts) expect(checkedText(text)).toBe('- validates\n');
    },
  );
});

function checkedText(input: string): string {
  return spawnSync('xmllint', ['--noout', '--relaxng', SCHEMA, '-'], { input, encoding: 'utf8' }).stderr;
}
