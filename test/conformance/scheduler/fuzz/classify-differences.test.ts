import { parseCib } from '@holdfast/formats';
import { describe, expect, test } from 'vitest';
import { classifyDifferences } from './classify-differences.ts';

/** A cluster in which `c` is ordered after either `a-clone` or `b`. */
const CLUSTER = parseCib(`<cib validate-with="pacemaker-3.9" have-quorum="1" execution-date="1700000000">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="n1"/></nodes>
    <resources>
      <clone id="a-clone"><primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/></clone>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="c" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_order id="o" kind="Optional">
        <resource_set id="o-set1" require-all="false" sequential="false">
          <resource_ref id="a-clone"/><resource_ref id="b"/>
        </resource_set>
        <resource_set id="o-set2"><resource_ref id="c"/></resource_set>
      </rsc_order>
    </constraints>
  </configuration>
  <status/>
</cib>`);

/**
 * Returns the missing actions that stay unexplained. With `renumbered`, the decisions also differ in an instance
 * number.
 */
function unexplained(missing: readonly string[], renumbered = false): readonly string[] {
  const decisions = renumbered
    ? { missing: ['*Starta:0(n1)'], extra: ['*Starta:1(n1)'] }
    : { missing: [], extra: [] };
  const levels = [
    { level: 1, difference: decisions, expected: [] },
    { level: 2, difference: { missing, extra: [] }, expected: [] },
  ] as const;
  return classifyDifferences(CLUSTER, levels).unexplained?.left.missing ?? [];
}

describe('a missing one-or-more pseudo-action', () => {
  const pseudoAction = 'pseudo_event one-or-more:o-set1';

  test('is explained by an accepted difference in the decision about one of its resources', () => {
    expect(unexplained([pseudoAction], true)).toEqual([]);
  });

  test('stays unexplained without such a difference, or if another action differs', () => {
    expect(unexplained([pseudoAction])).toEqual([pseudoAction]);
    expect(unexplained(['pseudo_event b_start_0', pseudoAction])).toContain(pseudoAction);
  });
});

test('an accepted node-attribute difference in promotion also covers the actions in the graph', () => {
  const { configuration, ...rest } = CLUSTER;
  const together = parseCib(`<cib><configuration><constraints>
    <rsc_colocation id="together" rsc="a-clone" rsc-role="Promoted" with-rsc="b" with-rsc-role="Promoted"
      score="-INFINITY" node-attribute="site"/>
  </constraints></configuration></cib>`);
  const { constraints } = together.configuration;
  const cluster = { ...rest, configuration: { ...configuration, constraints } };
  const demotion = ['pseudo_event a-clone_demote_0', 'rsc_op a:0_demote_0 on n1'];
  const levels = [
    { level: 1, difference: { missing: [], extra: ['*Demotea:0(Promoted->Unpromotedn1)'] }, expected: [] },
    { level: 2, difference: { missing: [], extra: demotion }, expected: [] },
  ] as const;
  expect(classifyDifferences(cluster, levels).unexplained).toBeUndefined();
  expect(classifyDifferences(CLUSTER, levels).unexplained?.left.extra).toEqual(levels[0].difference.extra);
});
