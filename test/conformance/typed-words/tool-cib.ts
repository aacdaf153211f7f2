import { BASE_CIB, nvpair } from './base-cib.ts';

interface RecordedOperation {
  readonly operation: string;
  /** The interval in milliseconds, or 0 for a non-recurring operation. */
  readonly interval?: number;
  readonly code?: number;
}

const KEY = '11111111-1111-1111-1111-111111111111';

/** Returns the `lrm_resource` XML with the operations of one resource on one node. */
function history(
  resource: string,
  operations: readonly RecordedOperation[],
  { type = 'Dummy', firstCall }: { readonly type?: string; readonly firstCall: number },
): string {
  const records = operations.map(({ operation, interval = 0, code = 0 }, at) => {
    const key = `${resource}_${operation}_${interval}`;
    const wanted = operation === 'monitor' && interval === 0 ? 7 : 0;
    const id = interval === 0 ? 'last_0' : code === 0 ? `monitor_${interval}` : 'last_failure_0';
    const place = `operation_key="${key}" operation="${operation}" interval="${interval}" call-id="${firstCall + at}"`;
    const result = `rc-code="${code}" op-status="0" last-rc-change="1700000000" exec-time="10" queue-time="0"`;
    const transition = `1:1:${wanted}:${KEY}`;
    return `<lrm_rsc_op id="${resource}_${id}" ${place} ${result} transition-key="${transition}" transition-magic="0:${code};${transition}" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>`;
  });
  return `<lrm_resource id="${resource}" type="${type}" class="ocf" provider="pacemaker">${records.join('')}</lrm_resource>`;
}

const START = { operation: 'start' };

function nodeState(id: number, histories: readonly string[], attributes: string): string {
  const state = `in_ccm="true" crmd="online" join="member" expected="member"`;
  const own = `<instance_attributes id="status-${id}">${attributes}</instance_attributes>`;
  return `<node_state id="${id}" uname="n${id}" ${state}><lrm id="${id}"><lrm_resources>${histories.join('')}</lrm_resources></lrm><transient_attributes id="${id}">${own}</transient_attributes></node_state>`;
}

const FAILURE = 'fails#monitor_10000';
const STATUS = [
  '<tickets><ticket_state id="T" granted="true" last-granted="1700000000" standby="false" x="1"/></tickets>',
  nodeState(
    1,
    [
      history('run', [START, { operation: 'monitor', interval: 10_000 }], { firstCall: 1 }),
      history('fails', [START, { operation: 'monitor', interval: 10_000, code: 7 }], { firstCall: 3 }),
      history('ca', [START], { firstCall: 5 }),
      history('pa', [{ operation: 'promote' }], { type: 'Stateful', firstCall: 6 }),
      history('g1', [START], { firstCall: 7 }),
      history('g2', [START], { firstCall: 8 }),
    ],
    [
      nvpair('status-1', 'pingd', '100'),
      nvpair('status-1', 'master-pa', '10'),
      `<nvpair id="status-1-count" name="fail-count-${FAILURE}" value="2"/>`,
      `<nvpair id="status-1-last" name="last-failure-${FAILURE}" value="1700000000"/>`,
    ].join(''),
  ),
  nodeState(2, [history('run', [{ operation: 'monitor', code: 7 }], { firstCall: 9 })], ''),
  nodeState(
    3,
    [history('pa', [START], { type: 'Stateful', firstCall: 10 })],
    nvpair('status-3', 'master-pa', '5'),
  ),
];

const primitive = (id: string, inside = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inside}</primitive>`;
const monitored = (id: string): string =>
  primitive(
    id,
    `<operations><op name="monitor" interval="10s" timeout="20s" id="${id}-monitor-10s"/></operations>`,
  );
const RESOURCES = [
  monitored('run'),
  monitored('fails'),
  primitive('u', `<utilization id="u-utilization">${nvpair('u-utilization', 'cpu', '2')}</utilization>`),
  '<primitive id="ft" template="tm"/>',
  primitive('moved'),
];
const CONSTRAINTS = [
  '<rsc_location id="cli-prefer-moved" rsc="moved" role="Started" node="n1" score="INFINITY"/>',
  '<rsc_location id="cli-ban-moved-on-n3" rsc="moved" role="Started" node="n3" score="-INFINITY"/>',
  '<rsc_location id="cli-ban-moved-on-n2" rsc="moved" role="Started"><rule id="cli-ban-moved-on-n2-rule" score="-INFINITY" boolean-op="and"><expression id="cli-ban-moved-on-n2-expr" attribute="#uname" operation="eq" value="n2" type="string"/><date_expression id="cli-ban-moved-on-n2-lifetime" operation="lt" end="2020-01-01 10:00:00Z"/></rule></rsc_location>',
  '<rsc_location id="l1" rsc="c"><rule id="l1-rule" score="100"><expression id="l1-rule-expr" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location>',
  '<rsc_location id="l2" rsc="d"><rule id="date-rule" score="100"><date_expression id="date-rule-expr" operation="in_range" start="2020-01-01" end="2040-01-01"/></rule></rsc_location>',
  '<rsc_ticket id="ti" rsc="d" ticket="T" loss-policy="stop"/>',
];

const ATTRIBUTES: Readonly<Record<string, string>> = {
  1: `<instance_attributes id="nodes-1">${nvpair('nodes-1', 'site', 'lyon')}</instance_attributes><utilization id="nodes-1-utilization">${nvpair('nodes-1-utilization', 'cpu', '4')}</utilization>`,
  2: `<instance_attributes id="nodes-2">${nvpair('nodes-2', 'standby', 'on')}</instance_attributes>`,
};

/** A CIB with running, failed and moved resources, for testing the options of Pacemaker's tools. */
export const TOOL_CIB = BASE_CIB.replace(
  /<node id="([12])" uname="(\w+)"\/>/g,
  (_, id: string, name: string) => `<node id="${id}" uname="${name}">${ATTRIBUTES[id]}</node>`,
)
  .replace('</resources>', `${RESOURCES.join('\n')}</resources>`)
  .replace('</constraints>', `${CONSTRAINTS.join('\n')}</constraints>`)
  .replace(
    '</configuration>',
    `<rsc_defaults><meta_attributes id="rd">${nvpair('rd', 'resource-stickiness', '1')}</meta_attributes></rsc_defaults></configuration>`,
  )
  .replace(/<status>.*<\/status>/s, `<status>${STATUS.join('\n')}</status>`);
