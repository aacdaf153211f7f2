import { parseCib } from '@holdfast/formats';
import { computeTransition } from '@holdfast/policy-engine';
import { expect, test } from 'vitest';
import { injectEvents } from '../src/index.ts';

const NOW = 1_700_000_000;
const DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';

/** Builds a cluster in which the preferred node, n1, is offline and `web` runs on n2. */
const cluster = (meta: string) =>
  parseCib(`<cib validate-with="pacemaker-4.0" have-quorum="1" dc-uuid="n2" execution-date="${NOW}"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>
    <resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
      <meta_attributes id="m"><nvpair id="m1" name="${meta}" value="600"/></meta_attributes></primitive></resources>
    <constraints><rsc_location id="l" rsc="web" node="n1" score="1000"/></constraints>
  </configuration><status>
    <node_state id="n1" uname="n1" in_ccm="false" crmd="offline" join="down" expected="down"/>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="n2"><lrm_resources>
      <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="web_last_0" operation_key="web_start_0"
        operation="start" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" op-digest="${DIGEST}"/>
      </lrm_resource></lrm_resources></lrm></node_state>
  </status></cib>`);

test('applies move-back-after when it simulates a node coming back online', () => {
  const movesWith = (meta: string): string[] => {
    const { information } = injectEvents(cluster(meta), { nodesUp: ['n1'] }, NOW);
    return computeTransition(information).decisions.map(({ verb, subject }) => `${verb} ${subject}`);
  };
  expect(movesWith('move-back-after')).toEqual([]);
  expect(movesWith('resource-stickiness')).toEqual(['Move web']);
});
