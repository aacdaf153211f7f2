import type { ControlClient } from '@holdfast/client';
import { parseCib } from '@holdfast/formats';
import { expect, test, vi } from 'vitest';
import { redundancyWarnings } from '../../src/check/redundancy-warnings.ts';

const NODES = ['n1', 'n2', 'n3'];

/** Three nodes: the first runs `db` and `web`, and the others are in standby. */
const AFTER = `<cib validate-with="pacemaker-3.7" have-quorum="1" execution-date="1000"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set>
  </crm_config><nodes>${NODES.map(
    (name, at) => `<node id="${at + 1}" uname="${name}"><instance_attributes id="a${at}">
      <nvpair id="a${at}s" name="standby" value="${at > 0}"/></instance_attributes></node>`,
  ).join('')}</nodes>
  <resources>${['db', 'web'].map((id) => `<primitive id="${id}" class="ocf" provider="acme" type="x"/>`).join('')}
  </resources><constraints/></configuration><status>${NODES.map(
    (
      name,
      at,
    ) => `<node_state id="${at + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="${at + 1}"><lrm_resources>${at > 0 ? '' : ['db', 'web'].map(started).join('')}</lrm_resources></lrm>
      </node_state>`,
  ).join('')}</status></cib>`;

function started(id: string): string {
  const key = '2:1:0:11111111-2222-3333-4444-555555555555';
  return `<lrm_resource id="${id}" class="ocf" provider="acme" type="x"><lrm_rsc_op id="${id}_last_0" operation="start"
    operation_key="${id}_start_0" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="${key}"
    transition-magic="0:0;${key}" last-rc-change="900"/></lrm_resource>`;
}

test('a change warns only about the additional resources that a node failure would stop', async () => {
  const after = parseCib(AFTER);
  const forecast = NODES.map((member) => ({
    ...{ member, quorum: true, proof: true },
    stops: member === 'n1' ? [{ resource: 'db' }] : [],
  }));
  const client = {
    status: async () => ({ resources: [], warnings: [], forecast }),
  } as unknown as ControlClient;
  // Freeze the clock, because on a busy host the command would run out of time and skip the warnings.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  const warnings = await redundancyWarnings(client, async () => ({ now: after, after }));
  clock.mockRestore();
  expect(warnings).toEqual([
    'after this change, a failure of n1 would stop web (n2, n3: the node is in standby).',
  ]);
}, 60_000);
