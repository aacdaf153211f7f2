/** Returns an `nvpair` element with the ID that the tools would generate. */
export const nvpair = (set: string, name: string, value: string): string =>
  `<nvpair id="${set}-${name}" name="${name}" value="${value}"/>`;
const dummy = (id: string, inside = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inside}</primitive>`;
const meta = (id: string, name: string, value: string): string =>
  `<meta_attributes id="${id}-meta_attributes">${nvpair(`${id}-meta_attributes`, name, value)}</meta_attributes>`;

/** The IDs in `BASE_CIB`, by object type. */
export const KNOWN = {
  nodes: ['n1', 'n2', 'n3'],
  primitives: ['a', 'b', 'c', 'd'],
  /** Unreferenced primitives, which generated groups, clones and bundles take as their members. */
  free: ['e1', 'e2', 'e3', 'e4', 'e5', 'e6', 'e7', 'e8'],
  groups: ['g'],
  clones: ['cl', 'pm'],
  members: ['g1', 'g2', 'ca', 'pa'],
  devices: ['f1', 'f2'],
  templates: ['tm'],
  tags: ['t1'],
  constraints: ['l0', 'c0', 'o0'],
} as const;

/** A small cluster with one object of each type, in a schema that the installed Pacemaker supports. */
export const BASE_CIB = `<cib have-quorum="1" crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
${nvpair('cib-bootstrap-options', 'stonith-enabled', 'false')}
${nvpair('cib-bootstrap-options', 'cluster-name', 'shop')}
</cluster_property_set></crm_config>
<nodes>${['n1', 'n2', 'n3'].map((name, at) => `<node id="${at + 1}" uname="${name}"/>`).join('')}</nodes>
<resources>
<template id="tm" class="ocf" provider="pacemaker" type="Dummy"/>
${dummy('a', `${meta('a', 'target-role', 'Started')}<operations id="ops-a"><op name="monitor" interval="10s" timeout="20s" id="a-monitor-10s"/></operations>`)}
${dummy('b', `<instance_attributes id="b-instance_attributes">${nvpair('b-instance_attributes', 'state', '/run/b')}</instance_attributes>`)}
${['c', 'd', ...KNOWN.free].map((id) => dummy(id)).join('')}
<group id="g">${dummy('g1')}${dummy('g2')}</group>
<clone id="cl">${meta('cl', 'interleave', 'true')}${dummy('ca')}</clone>
<clone id="pm">${meta('pm', 'promotable', 'true')}<primitive id="pa" class="ocf" provider="pacemaker" type="Stateful"/></clone>
${['f1', 'f2'].map((id) => `<primitive id="${id}" class="stonith" type="null"><instance_attributes id="${id}-p">${nvpair(`${id}-p`, 'hostlist', 'n1')}</instance_attributes></primitive>`).join('')}
</resources>
<constraints>
<rsc_location id="l0" rsc="a" score="50" node="n1"/>
<rsc_colocation id="c0" score="INFINITY" rsc="b" with-rsc="a"/>
<rsc_order id="o0" kind="Mandatory" first="a" then="b"/>
</constraints>
<tags><tag id="t1"><obj_ref id="a"/><obj_ref id="c"/></tag></tags>
<acls><acl_role id="role1"><acl_permission id="role1-read" kind="read" xpath="/cib"/></acl_role></acls>
</configuration>
<status>${['n1', 'n2', 'n3'].map((name, at) => `<node_state id="${at + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"/>`).join('')}</status>
</cib>
`;

/** A cluster whose only setting disables fencing. */
export const EMPTY_CIB = `<cib have-quorum="1" crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">${nvpair('cib-bootstrap-options', 'stonith-enabled', 'false')}</cluster_property_set></crm_config>
<nodes/><resources/><constraints/></configuration><status/></cib>
`;

/** `BASE_CIB` with a fence agent whose metadata pcs can read, and more objects for pcs commands to act on. */
export const PCS_CIB = BASE_CIB.replaceAll(
  'class="stonith" type="null"',
  'class="stonith" type="fence_ipmilan"',
)
  .replace(
    '</resources>',
    `<bundle id="bu"><docker image="web:1" replicas="2"/><network ip-range-start="192.0.2.10" control-port="3121"><port-mapping id="bu-port-80" port="80"/></network><storage><storage-mapping id="bu-store" source-dir="/srv/w" target-dir="/var/w"/></storage></bundle>
<group id="gc-in"><primitive id="m1" class="ocf" provider="pacemaker" type="Dummy"/><primitive id="m2" class="ocf" provider="pacemaker" type="Dummy"/></group></resources>`,
  )
  .replace(
    '</constraints>',
    `<rsc_location id="l1" rsc="c"><rule id="l1-rule" score="100"><expression id="l1-rule-expr" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location>
<rsc_order id="o1"><resource_set id="o1-0"><resource_ref id="c"/><resource_ref id="d"/></resource_set><resource_set id="o1-1"><resource_ref id="g"/></resource_set></rsc_order>
<rsc_ticket id="ti" rsc="d" ticket="T" loss-policy="stop"/></constraints>`,
  )
  .replace(
    '</configuration>',
    `<fencing-topology><fencing-level id="fl-1" index="1" target="n1" devices="f1"/><fencing-level id="fl-2" index="2" target="n1" devices="f2"/></fencing-topology>
<alerts><alert id="al" path="/srv/alert.sh"><recipient id="al-r" value="/var/log/x"/></alert></alerts>
<rsc_defaults><meta_attributes id="rd">${nvpair('rd', 'resource-stickiness', '1')}</meta_attributes></rsc_defaults></configuration>`,
  );
