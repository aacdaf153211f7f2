import type { ResourceReport, StatusReport } from '@holdfast/client';
import { parseCib } from '@holdfast/formats';
import { type StatusWarning, statusWarning, warningFields } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { reportsOfDocument } from '../../../../../test/conformance/status/resource-reports.ts';
import { explainPlacement } from '../../src/status/explain-placement.ts';

const NODES = ['n1', 'n2', 'n3'];
const EMPTY = { quorate: true, cluster: {}, failures: [], fencing: { pending: [], history: [] } };

interface Scenario {
  readonly constraints?: string;
  readonly meta?: string;
  /** The node on which `web` runs. `failedOn` is the node on which its start failed. */
  readonly on?: string;
  readonly failedOn?: string;
  readonly warnings?: readonly StatusWarning[];
  readonly missing?: ResourceReport['missing'];
  /** The role that the status reports instead of that in the document. */
  readonly role?: ResourceReport['role'];
  /** Whether `web` is the second member of the group `site`. */
  readonly inGroup?: boolean;
}

function record(id: string, operation: string, code: number, callId: number): string {
  const key = `${callId}:1:0:11111111-2222-3333-4444-555555555555`;
  return `<lrm_rsc_op id="${id}" operation="${operation}" operation_key="web_${operation}_0" call-id="${callId}"
    rc-code="${code}" op-status="0" interval="0" transition-key="${key}" transition-magic="0:${code};${key}"
    exit-reason="${code === 1 ? 'no such file' : ''}" last-rc-change="900"/>`;
}

/** Returns the placement explanation of `web` in a three-node cluster. */
function explain({
  constraints = '',
  meta = '',
  on,
  failedOn,
  warnings = [],
  missing = [],
  role,
  inGroup,
}: Scenario): string {
  const status = NODES.map((name, index) => {
    const records = name === on ? record('web_last_0', 'start', 0, 2) : '';
    const failure =
      name === failedOn
        ? record('web_last_failure_0', 'start', 1, 3) + record('web_last_0', 'stop', 0, 4)
        : '';
    const count = `<transient_attributes id="${index}"><instance_attributes id="s${index}">
      <nvpair id="s${index}-f" name="fail-count-web#start_0" value="INFINITY"/></instance_attributes></transient_attributes>`;
    return `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
      ${name === failedOn ? count : ''}<lrm id="${index + 1}"><lrm_resources>
      <lrm_resource id="web" class="ocf" provider="acme" type="web">${records}${failure}</lrm_resource>
      </lrm_resources></lrm></node_state>`;
  });
  const document = `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1"
    execution-date="1000"><configuration><crm_config><cluster_property_set id="o">
    <nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${NODES.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join('')}</nodes>
    <resources>${inGroup ? '<group id="site"><primitive id="vip" class="ocf" provider="acme" type="ip"/>' : ''}
    <primitive id="web" class="ocf" provider="acme" type="web">
    <meta_attributes id="m">${meta}</meta_attributes></primitive>${inGroup ? '</group>' : ''}</resources>
    <constraints>${constraints}</constraints></configuration><status>${status.join('')}</status></cib>`;
  const resources = reportsOfDocument(document, 1000).map((each) => ({
    ...each,
    missing,
    ...(role && { role, copies: each.nodes.map((node) => ({ id: each.id, node, role, failed: false })) }),
  }));
  const nodes = NODES.map((name) => ({ name, state: 'online', standby: false, links: [] }));
  const report = { ...EMPTY, nodes, resources, ...warningFields(warnings) } as unknown as StatusReport;
  return explainPlacement({ id: 'web', status: report, now: parseCib(document) }).join('\n');
}

const ban = (node: string, resource = 'web'): string =>
  `<rsc_location id="no-${node}" rsc="${resource}" node="${node}" score="-INFINITY"/>`;

describe('the placement explanation of a resource', () => {
  test('does not call a start in progress partly running', () => {
    expect(explain({ on: 'n2', role: 'Starting' })).toMatch(/^web is Starting on n2\n/);
  });

  test('gives the reasons for its current node and against each other node', () => {
    const constraints = `<rsc_location id="prefer-n1" rsc="web" node="n1" score="100"/>${ban('n2')}`;
    expect(explain({ constraints, on: 'n1' })).toMatchInlineSnapshot(`
      "web is running on n1
        reason: prefer-n1
        not on n2: banned by no-n2
        not on n3: n1 has a higher score"
    `);
  });

  test('lists everything that prevents it from running, and how to let it start', () => {
    expect(explain({ constraints: ban('n2') + ban('n3'), failedOn: 'n1' })).toMatchInlineSnapshot(`
      "web is not running
        not on n1: start operation failed: no such file
        not on n2: banned by no-n2
        not on n3: banned by no-n3
        to allow it to start:
          fix the cause of the failure, then: holdfast resource cleanup web
          change no-n2, no-n3: holdfast configure show no-n2 no-n3"
    `);
  });

  test('names the constraint on another group member that bans its group from a node', () => {
    expect(explain({ constraints: ban('n2', 'site'), inGroup: true })).toContain(
      'not on n2: must run with the other members of its group (vip: banned by no-n2)',
    );
  });

  test('reports that it is in maintenance, and the command that turns maintenance off', () => {
    const meta = '<nvpair id="m1" name="maintenance" value="true"/>';
    const end = 'not monitored in maintenance mode, so it may have stopped. To resume:';
    expect(explain({ meta, on: 'n1' })).toContain(`${end} holdfast resource maintenance web off`);
    const warnings = [
      statusWarning(
        'CLUSTER_MAINTENANCE',
        'The whole cluster is in maintenance mode: resources are not managed or monitored. To turn it off: ' +
          'holdfast maintenance off',
      ),
    ];
    expect(explain({ meta, on: 'n1', warnings })).toContain(`${end} holdfast maintenance off`);
  });

  test('reports which instance of a globally-unique clone is not running', () => {
    const missing = [{ resource: 'web:2', reason: 'n1: the node cannot run any more instances' }];
    expect(explain({ on: 'n1', missing })).toContain(
      '\n  web:2 is not running: n1: the node cannot run any more instances',
    );
  });

  test('reports that its target-role is Stopped', () => {
    expect(explain({ meta: '<nvpair id="t" name="target-role" value="Stopped"/>' })).toMatchInlineSnapshot(`
      "web is not running
        not on n1, n2, n3: configured to be stopped (target-role)
        to allow it to start:
          holdfast resource start web"
    `);
  });
});
