// @module-tag system

import { parseCib } from '@holdfast/formats';
import { simulateDocument } from '@holdfast/what-if';
import { describe, expect, it } from 'vitest';
import * as policy from '../src/index.ts';
import { numbers, primitive } from './cib-xml.ts';

function cib(resources: string, constraints: string, status = ''): string {
  const node = (id: number): string =>
    `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="online" join="member" expected="member">${status}</node_state>`;
  return `<cib validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="1" execution-date="1700000000"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints></configuration>
    <status>${node(1)}${node(2)}</status></cib>`;
}

function compute(text: string): policy.PolicyResult {
  const result = policy.computeTransition(parseCib(text));
  // The report must also be generated without error for bad input.
  expect(simulateDocument(text).summary).toContain('Revised Cluster Status');
  return result;
}

describe('dangling references', () => {
  it('cause a constraint to be ignored, with a warning that names it', () => {
    const result = compute(
      cib(
        primitive('a'),
        `<rsc_location id="l" rsc="gone" node="n1" score="1"/><rsc_location id="l2" rsc="a" node="gone" score="1"/>
         <rsc_colocation id="c" rsc="a" with-rsc="gone" score="INFINITY"/>
         <rsc_order id="o1" first="gone" then="a"/><rsc_ticket id="t" rsc="gone" ticket="T"/>`,
      ),
    );
    expect(result.decisions).toMatchObject([{ verb: 'Start', subject: 'a' }]);
    expect(result.warnings.join('\n')).toMatch(/'c' because 'gone'/);
    expect(result.warnings.join('\n')).toMatch(/'o1' because 'gone'/);
  });

  it('in templates, attribute sets, rules, resource sets and operations do not affect other resources', () => {
    const result = compute(
      cib(
        `<primitive id="t" template="gone"><meta_attributes id-ref="gone"/></primitive>
         ${primitive('a', '<instance_attributes id="i"><rule id-ref="gone"/><nvpair id="p" id-ref="gone"/></instance_attributes><operations><op id-ref="gone"/></operations>')}`,
        '<rsc_colocation id="c" score="1"><resource_set id-ref="gone"/></rsc_colocation>',
      ),
    );
    expect(result.decisions.some(({ subject }) => subject === 'a')).toBe(true);
  });
});

describe('constraint cycles', () => {
  it('terminates on a cycle of orderings', () => {
    const ring = numbers(200);
    const orders = ring.map((i) => `<rsc_order id="o${i}" first="r${i}" then="r${(i + 1) % 200}"/>`);
    const started = process.cpuUsage();
    const result = compute(cib(ring.map((i) => primitive(`r${i}`)).join(''), orders.join('')));
    expect(result.decisions.length).toBe(200);
    expect(process.cpuUsage(started).user / 1000).toBeLessThan(10_000);
  });

  it('assigns all resources in a colocation cycle to one node', () => {
    const ring = numbers(60);
    const together = ring.map(
      (i) => `<rsc_colocation id="c${i}" rsc="r${i}" with-rsc="r${(i + 1) % 60}" score="INFINITY"/>`,
    );
    const result = compute(cib(ring.map((i) => primitive(`r${i}`)).join(''), together.join('')));
    expect(new Set(result.decisions.map(({ toNode, fromNode }) => toNode ?? fromNode)).size).toBe(1);
  });

  it('terminates on contradictory colocations and orderings', () => {
    const result = compute(
      cib(
        primitive('a') + primitive('b'),
        `<rsc_colocation id="c1" rsc="a" with-rsc="b" score="INFINITY"/>
         <rsc_colocation id="c2" rsc="b" with-rsc="a" score="-INFINITY"/>
         <rsc_order id="o1" first="a" then="b"/><rsc_order id="o2" first="b" then="a"/>`,
      ),
    );
    expect(result.decisions.length).toBeGreaterThan(0);
  });
});

describe('constraint chains', () => {
  it('does not overflow the stack on a chain of 2000 orderings', () => {
    const chain = numbers(2000);
    const orders = chain.slice(1).map((i) => `<rsc_order id="o${i}" first="r${i - 1}" then="r${i}"/>`);
    const result = compute(cib(chain.map((i) => primitive(`r${i}`)).join(''), orders.join('')));
    expect(result.decisions.length).toBe(2000);
  });

  it('keeps the graph linear in the length of an ordering chain with probes', () => {
    const chain = numbers(7000);
    const orders = chain.slice(1).map((i) => `<rsc_order id="o${i}" first="r${i - 1}" then="r${i}"/>`);
    const text = cib(chain.map((i) => primitive(`r${i}`)).join(''), orders.join(''));
    const { decisions, graph } = policy.computeTransition(parseCib(text), { scores: false });
    expect(decisions.length).toBe(7000);
    // Each resource has two probes and a start, which waits for those probes and for the previous start.
    expect(graph.synapses.length).toBe(21_000);
    expect(graph.synapses.reduce((sum, { inputs }) => sum + inputs.length, 0)).toBe(20_999);
  });

  it('limits the probe orderings of a chain that ends in an active resource', () => {
    const chain = numbers(1500);
    const orders = chain.slice(1).map((i) => `<rsc_order id="o${i}" first="r${i - 1}" then="r${i}"/>`);
    const history = `<lrm id="1"><lrm_resources><lrm_resource id="r1499" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op
      id="r1499_last_0" operation_key="r1499_start_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"
      transition-key="1:1:0:x"/></lrm_resource></lrm_resources></lrm>`;
    const text = cib(chain.map((i) => primitive(`r${i}`)).join(''), orders.join(''));
    const input = parseCib(text.replace('</node_state>', `${history}$&`));
    const { graph, decisions, warnings } = policy.computeTransition(input, { scores: false });
    expect(warnings).toEqual([expect.stringContaining('Too many possible restarts depend on probes')]);
    expect(decisions.map(({ verb }) => verb)).toEqual([...Array(1499).fill('Start'), 'Move']);
    const stop = graph.synapses.find(({ action }) => action.operationKey === 'r1499_stop_0');
    expect(stop?.inputs.length).toBeGreaterThan(500);
  });

  it('does not overflow the stack on a colocation chain whose primary cannot start', () => {
    const chain = numbers(7000);
    const stopped =
      '<meta_attributes id="m"><nvpair id="m-1" name="target-role" value="Stopped"/></meta_attributes>';
    const together = chain
      .slice(1)
      .map((i) => `<rsc_colocation id="c${i}" rsc="r${i}" with-rsc="r${i - 1}" score="INFINITY"/>`);
    const resources = primitive('x', stopped) + chain.map((i) => primitive(`r${i}`)).join('');
    const text = cib(resources, `<rsc_order id="o" first="x" then="r0"/>${together.join('')}`);
    const { decisions, graph } = policy.computeTransition(parseCib(text), { scores: false });
    expect(decisions.length).toBe(7000);
    expect(decisions.find(({ subject }) => subject === 'r6999')).toMatchObject({
      verb: 'Start',
      blocked: true,
      reason: 'colocation with r6998',
    });
    expect(graph.synapses.filter(({ action }) => action.operation === 'start')).toEqual([]);
  });

  it('does not overflow the stack on a chain or cycle of 3000 colocations', () => {
    const chain = numbers(3000);
    const colocation = (i: number, other: number): string =>
      `<rsc_colocation id="c${i}" rsc="r${i}" with-rsc="r${other}" score="INFINITY"/>`;
    const resources = chain.map((i) => primitive(`r${i}`)).join('');
    const together = chain.slice(1).map((i) => colocation(i - 1, i));
    for (const more of ['', colocation(2999, 0)]) {
      const text = cib(resources, together.join('') + more);
      const { decisions } = policy.computeTransition(parseCib(text), { scores: false });
      expect(decisions.length).toBe(3000);
      expect(new Set(decisions.map(({ fromNode, toNode }) => toNode ?? fromNode)).size).toBe(1);
    }
  });

  it('limits the number of colocated resources whose utilization is summed', () => {
    const chain = numbers(1800);
    const need = '<utilization id="u"><nvpair id="u-1" name="cpu" value="1"/></utilization>';
    const together = chain
      .slice(1)
      .map((i) => `<rsc_colocation id="c${i}" rsc="r${i}" with-rsc="r${i - 1}" score="INFINITY"/>`);
    const text = cib(chain.map((i) => primitive(`r${i}`, need)).join(''), together.join(''))
      .replace(
        '</cluster_property_set>',
        '<nvpair id="o-2" name="placement-strategy" value="utilization"/>$&',
      )
      .replace(
        'uname="n2"/>',
        'uname="n2"><utilization id="v"><nvpair id="v-1" name="cpu" value="1800"/></utilization></node>',
      );
    const { decisions, warnings } = policy.computeTransition(parseCib(text), { scores: false });
    expect(warnings).toEqual([expect.stringContaining('More than 1000 resources are colocated')]);
    expect(decisions.filter(({ toNode }) => toNode === 'n2').length).toBe(1800);
  });

  it('finishes in bounded time on colocations that repeatedly branch and rejoin', () => {
    const layers = numbers(25);
    const between = layers
      .slice(1)
      .flatMap((layer) =>
        [0, 1, 2, 3].map(
          (i) =>
            `<rsc_colocation id="c${layer}-${i}" rsc="r${layer}-${i >> 1}" with-rsc="r${layer - 1}-${i & 1}" score="100"/>`,
        ),
      );
    const resources = layers.flatMap((layer) => [primitive(`r${layer}-0`), primitive(`r${layer}-1`)]);
    const started = process.cpuUsage();
    const result = compute(cib(resources.join(''), between.join('')));
    expect(result.decisions.length).toBe(50);
    expect(process.cpuUsage(started).user / 1000).toBeLessThan(20_000);
  });
});

describe('very large numbers', () => {
  const meta = (values: Record<string, string>): string =>
    `<meta_attributes id="m">${Object.entries(values)
      .map(([name, value]) => `<nvpair id="m-${name}" name="${name}" value="${value}"/>`)
      .join('')}</meta_attributes>`;

  it('caps the number of clone instances, with a warning', () => {
    const clone = `<clone id="c">${meta({ 'clone-max': '1000000000', 'globally-unique': 'false' })}${primitive('a')}</clone>`;
    const { warnings, decisions } = compute(cib(clone + primitive('b'), ''));
    expect(warnings.join('\n')).toMatch(/c: only 1000 of 1000000000 instances are considered/);
    expect(decisions.filter(({ subject }) => subject.startsWith('a:')).length).toBe(2);
    expect(decisions.some(({ subject }) => subject === 'b')).toBe(true);
  });

  it('stops all active orphan instances of a clone, however many there are', () => {
    const active = (i: number): string =>
      `<lrm_resource id="a:${i}" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="a:${i}_last_0" operation_key="a:${i}_start_0"
        operation="start" call-id="${i + 1}" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/></lrm_resource>`;
    const history = `<lrm id="1"><lrm_resources>${numbers(1000).map(active).join('')}</lrm_resources></lrm>`;
    const text = cib(`<clone id="c">${primitive('a')}</clone>`, '', history);
    const { graph, decisions } = policy.computeTransition(parseCib(text), { scores: false });
    const verbs = (verb: string): number => decisions.filter((each) => each.verb === verb).length;
    // One instance stays on each node. It restarts because its history has no parameter digest.
    expect([verbs('Stop'), verbs('Restart')]).toEqual([1998, 2]);
    const doing = (task: string) =>
      graph.synapses.filter(({ action }) => action.operationKey?.endsWith(task));
    expect([doing('_stop_0').length, doing('_start_0').length]).toEqual([2001, 3]);
  });

  it('caps the number of bundle replicas, with a warning', () => {
    const bundle = (id: string): string =>
      `<bundle id="${id}"><docker image="x" replicas="1000000000"/><network control-port="9999"/>${primitive(`${id}-app`)}</bundle>`;
    const text = cib(bundle('one') + bundle('two'), '');
    const { warnings, state } = policy.computeTransition(parseCib(text), { scores: false });
    expect(warnings.join('\n')).toMatch(/one: only 100 of 1000000000 replicas are considered/);
    expect(state.nodes.length).toBeLessThan(300);
  });

  it('tolerates out-of-range durations and dates', () => {
    const operations = `<operations><op id="o1" name="monitor" interval="P99999999999999999999Y1M"/>
      <op id="o2" name="start" interval="0" timeout="P999999999Y11M"/><op id="o3" name="stop" interval="0" timeout="1e99"/></operations>`;
    const rule = `<rsc_location id="l" rsc="a"><rule id="r" score="5"><date_expression id="d" operation="in_range" start="9999-12-31">
      <duration id="du" years="999999999" months="999999999"/></date_expression></rule></rsc_location>`;
    const text = cib(primitive('a', operations), rule);
    expect(compute(text).decisions).toMatchObject([{ verb: 'Start', subject: 'a' }]);
    const late = text.replace('execution-date="1700000000"', `execution-date="${'9'.repeat(60)}"`);
    expect(compute(late).decisions).toMatchObject([{ verb: 'Start', subject: 'a' }]);
  });
});

describe('rules', () => {
  it('terminates on rule references that expand exponentially', () => {
    const rules = numbers(60).map(
      (i) =>
        `<rsc_location id="l${i}" rsc="a"><rule id="q${i}" score="1"><rule id-ref="q${i + 1}"/><rule id-ref="q${i + 1}"/></rule></rsc_location>`,
    );
    const started = process.cpuUsage();
    compute(cib(primitive('a'), rules.join('')));
    expect(process.cpuUsage(started).user / 1000).toBeLessThan(10_000);
  });
});

describe('invalid values', () => {
  it('fall back to their defaults', () => {
    const meta = (name: string, value: string): string =>
      `<meta_attributes id="m"><nvpair id="m-1" name="${name}" value="${value}"/></meta_attributes>`;
    for (const [name, value] of [
      ['resource-stickiness', 'very'],
      ['migration-threshold', '-99999999999999999999'],
      ['failure-timeout', 'soon'],
      ['priority', '1e400'],
      ['target-role', 'Dancing'],
      ['multiple-active', '💥'],
      ['nobody-knows', 'this'],
    ] as const) {
      const result = compute(cib(primitive('a', meta(name, value)), ''));
      expect(result.decisions, name).toMatchObject([{ verb: 'Start', subject: 'a' }]);
    }
  });

  it('in constraint scores count as 0, and oversized scores as INFINITY', () => {
    const result = compute(
      cib(
        primitive('a') + primitive('b'),
        `<rsc_location id="l1" rsc="a" node="n1" score="lots"/><rsc_location id="l2" rsc="a" node="n2" score="99999999999999999999"/>
         <rsc_colocation id="c" rsc="b" with-rsc="a" score="NaN"/>`,
      ),
    );
    expect(result.decisions.find(({ subject }) => subject === 'a')).toMatchObject({ toNode: 'n2' });
    for (const { score } of result.scores) expect(Number.isSafeInteger(score)).toBe(true);
  });

  it('in operation histories are parsed as far as possible', () => {
    const history = `<lrm id="1"><lrm_resources><lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="x" operation="start" call-id="many" rc-code="?" op-status="99" interval="-5" transition-key="no"/>
      <lrm_rsc_op id="y" operation="dance" call-id="2" rc-code="99999999999" op-status="0" interval="0"/>
      </lrm_resource></lrm_resources></lrm>`;
    expect(compute(cib(primitive('a'), '', history)).graph.synapses.length).toBeGreaterThan(0);
  });
});

describe('large documents', () => {
  it('processes 50 MB of orphan resource history within seconds', () => {
    const operation = `<lrm_rsc_op id="r_last_0" operation="monitor" call-id="1" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:11111111-2222-3333-4444-555555555555"/>`;
    const history = (i: number): string =>
      `<lrm_resource id="gone${i}" class="ocf" provider="pacemaker" type="Dummy">${operation.repeat(100)}</lrm_resource>`;
    const count = Math.floor(25e6 / history(0).length);
    const status = `<lrm id="1"><lrm_resources>${numbers(count).map(history).join('')}</lrm_resources></lrm>`;
    const text = cib(primitive('a'), '', status);
    expect(text.length).toBeGreaterThan(45e6);
    const started = process.cpuUsage();
    const result = policy.computeTransition(parseCib(text));
    expect(result.state.resources.length).toBeGreaterThan(count);
    expect(process.cpuUsage(started).user / 1000).toBeLessThan(30_000);
  });
});

describe('rsc-pattern in location constraints', () => {
  it('avoids catastrophic backtracking and warns about an invalid pattern', () => {
    const hostile = `<rsc_location id="l1" rsc-pattern="^(a+)+$" node="n1" score="1"/>
      <rsc_location id="l2" rsc-pattern="(a" node="n2" score="INFINITY"/>
      <rsc_location id="l3" rsc-pattern="^w(e|eb)+([0-9])$" node="n2" score="INFINITY"/>`;
    const started = process.cpuUsage();
    const result = compute(cib(primitive(`${'a'.repeat(60)}b`) + primitive('web1'), hostile));
    expect(process.cpuUsage(started).user / 1000).toBeLessThan(5000);
    expect(result.warnings.join('\n')).toMatch(/'l2' because '\(a' is not a valid regular expression/);
    expect(result.decisions.find(({ subject }) => subject === 'web1')).toMatchObject({ toNode: 'n2' });
  });
});

describe('a history in which a guest runs inside itself', () => {
  it('does not cause infinite recursion', () => {
    const guest = primitive(
      'a',
      '<meta_attributes id="m"><nvpair id="r" name="remote-node" value="in-a"/></meta_attributes>',
    );
    const start =
      '<lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/>';
    const inside = `<lrm id="in-a"><lrm_resources><lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">${start}</lrm_resource></lrm_resources></lrm>`;
    const state = `<node_state id="in-a" uname="in-a" remote_node="true" in_ccm="true" crmd="online">${inside}</node_state>`;
    compute(
      cib(guest, '').replace('value="false"/>', 'value="true"/>').replace('</status>', `${state}</status>`),
    );
  });
});
