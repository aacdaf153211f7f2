import { formatPosition, LIMITS } from '@holdfast/model';
import { expect, test } from 'vitest';
import { parseCib } from '../../src/index.ts';

/** Returns the structural problems of a CIB with the given sections, each with its position. */
function structure(sections: string): string[] {
  const problems: string[] = [];
  const missing = ['crm_config', 'nodes', 'resources', 'constraints'].filter(
    (each) => !sections.includes(`<${each}`),
  );
  const empty = missing.map((each) => `<${each}/>`).join('');
  parseCib(
    `<cib validate-with="pacemaker-3.9">\n<configuration>\n${sections}\n${empty}</configuration><status/></cib>`,
    {
      onStructure: ({ problem, position }) => problems.push(`${problem} (${formatPosition(position)})`),
    },
  );
  return problems;
}

test('reports misspelt attributes and elements with their position', () => {
  const problems = structure(`<resources>
    <primitive id="a" class="ocf" provider="acme" type="web">
      <operations><op id="a-1" name="monitor" intervalx="10s"/></operations>
      <meta_attributes id="a-m"><nvpair id="a-m-1" name="priority" valuex="5"/></meta_attributes>
      <surprise/>
    </primitive></resources>`);
  expect(problems.sort()).toEqual([
    '<op> requires the attribute interval (line 5, column 19)',
    '<primitive> cannot contain <surprise> (line 7, column 7)',
    'unknown attribute intervalx in <op> (line 5, column 19)',
    'unknown attribute valuex in <nvpair> (line 6, column 33)',
  ]);
});

test('reports missing ids, invalid scores and invalid node types', () => {
  const problems =
    structure(`<crm_config><cluster_property_set><nvpair name="x" value="y"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1" type="router"/><node id="2"/></nodes>
    <constraints><rsc_location id="l" rsc="a" node="n1" score="1.5"/>
      <rsc_location id="k" rsc="a"><rule id="r" score="1" boolean-op="xor"><expression id="e" attribute="x" operation="defined"/></rule></rsc_location></constraints>`);
  expect(problems.map((each) => each.replace(/ \(.*/, '')).sort()).toEqual([
    '<cluster_property_set> requires the attribute id',
    '<node> requires the attribute uname',
    '<nvpair> requires the attribute id',
    'invalid boolean-op "xor" in <rule>: expected "and" or "or"',
    'invalid score "1.5" in <rsc_location>: expected an integer, INFINITY or -INFINITY',
    'invalid type "router" in <node>: expected a node type such as member or remote',
  ]);
});

test('accepts anything that some version of the schema allows', () => {
  const problems = structure(`<resources>
      <master id="m"><meta_attributes id-ref="b"/><primitive id="a" template="t"/></master>
      <bundle id="u"><podman image="x" promoted-max="1"/><network control-port="1"><port-mapping id="p" port="80"/></network>
        <storage><storage-mapping id="s" source-dir="/a" target-dir="/b"/></storage></bundle></resources>
    <constraints><rsc_order id="o" kind="Optional"><resource_set id="os" sequential="false"><resource_ref id="a"/></resource_set></rsc_order>
      <rsc_location id="l" rsc-pattern="a.*"><rule id="r" score-attribute="x" role="Promoted" boolean-op="or">
        <date_expression id="d" operation="date_spec"><date_spec id="ds" hours="9-16"/></date_expression></rule></rsc_location></constraints>
    <fencing-topology><fencing-level id="f" target-attribute="rack" target-value="1" index="1" devices="a,b"/></fencing-topology>
    <alerts><alert id="x" path="/x"><select><select_attributes><attribute id="sa" name="y"/></select_attributes></select></alert></alerts>`);
  expect(problems).toEqual([]);
});

/** Returns the structural problems without their positions. */
const problemMessages = (sections: string): string[] =>
  structure(sections).map((each) => each.replace(/ \(line \d+, column \d+\)$/, ''));

test('reports invalid and duplicate ids, also on attribute blocks and nvpairs', () => {
  const pair = (id: string): string => `<nvpair id="${id}" name="x" value="y"/>`;
  const pairs = ['p', 'p', '1p', 'a:b', '\u00e4.b-c_1'].map(pair).join('');
  expect(
    problemMessages(`<crm_config><cluster_property_set id="o">${pairs}</cluster_property_set></crm_config>`),
  ).toEqual([
    'duplicate id p in <nvpair>',
    'invalid id "1p" in <nvpair>: expected a letter or "_", then letters, digits, ".", "_" or "-"',
    'invalid id "a:b" in <nvpair>: expected a letter or "_", then letters, digits, ".", "_" or "-"',
  ]);
  // Node ids and references are not XML IDs, so they are not checked.
  expect(
    problemMessages(
      '<nodes><node id="1" uname="a:b"/></nodes><tags><tag id="t"><obj_ref id="1"/></tag></tags>',
    ),
  ).toEqual([]);
});

test('reports missing and repeated elements', () => {
  const problems: string[] = [];
  const onStructure = ({ problem }: { problem: string }): number => problems.push(problem);
  parseCib(
    `<cib validate-with="pacemaker-0.6"><configuration><crm_config/><nodes/><nodes/><resources>
      <primitive id="a" class="ocf" provider="acme" type="web"><operations/><operations/></primitive></resources>
      </configuration></cib>`,
    { onStructure },
  );
  expect(problems).toEqual([
    'unknown schema "pacemaker-0.6"',
    '<configuration> requires the element <constraints>',
    '<configuration> can contain only one <nodes>',
    '<primitive> can contain only one <operations>',
  ]);
});

test('reports rules and location constraints that have no effect', () => {
  const location = (id: string, more: string): string =>
    `<rsc_location id="${id}" rsc="a" ${more}</rsc_location>`;
  const rule = (id: string, more: string): string => `<rule id="${id}" ${more}</rule>`;
  const condition = '><expression id="e" attribute="x" operation="defined"/>';
  const locations = [
    location('l1', 'node="n1">'),
    location('l2', `>${rule('r2', condition)}`),
    location('l3', `>${rule('r3', 'score="infinity">')}`),
  ];
  expect(problemMessages(`<constraints>${locations.join('')}</constraints>`)).toEqual([
    '<rsc_location> has a node but no score',
    '<rule> in <rsc_location> requires a score',
    'invalid score "infinity" in <rule>: expected an integer, INFINITY or -INFINITY',
    '<rule> cannot be empty',
  ]);
});

test('reports mutually exclusive attributes and invalid numbers in bundles', () => {
  const bundle = `<bundle id="b"><podman image="i" replicas="two" masters="1" promoted-max="1"/>
    <network control-port="x"><port-mapping id="p" port="80" range="80-90"/></network>
    <storage><storage-mapping id="s" target-dir="/x"/></storage></bundle>`;
  expect(
    problemMessages(`<resources>${bundle}</resources><constraints><rsc_order id="o" first="a" then="b" kind="Optional" score="1"/>
      </constraints><fencing-topology><fencing-level id="f" target="n" target-pattern="n" index="1" devices="d"/>
      </fencing-topology><acls><acl_role id="r"><acl_permission id="q" kind="all" xpath="/"/></acl_role></acls>`),
  ).toEqual([
    'invalid replicas "two" in <podman>: expected an integer',
    '<podman> cannot have both masters and promoted-max',
    'invalid control-port "x" in <network>: expected an integer',
    '<port-mapping> requires exactly one of these attributes: port, range',
    '<storage-mapping> requires exactly one of these attributes: source-dir, source-dir-root',
    '<rsc_order> cannot have both kind and score',
    '<fencing-level> requires exactly one of these attributes: target, target-pattern, target-attribute',
    'invalid kind "all" in <acl_permission>: expected read, write or deny',
  ]);
});

test('limits the number of reported problems', () => {
  const pairs = Array.from({ length: 2 * LIMITS.reportedProblems }, () => '<nvpair id="p" nam="x"/>').join(
    '',
  );
  const problems = problemMessages(
    `<crm_config><cluster_property_set id="o">${pairs}</cluster_property_set></crm_config>`,
  );
  expect(problems).toHaveLength(LIMITS.reportedProblems);
});
