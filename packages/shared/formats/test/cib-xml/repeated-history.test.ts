import type { NodeState } from '@holdfast/model';
import { expect, test } from 'vitest';
import { parseCib } from '../../src/index.ts';

const PROBE =
  '<lrm_resource id="web" class="ocf" provider="heartbeat" type="apache">\n' +
  '  <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm-debug-origin="probe" ' +
  'transition-key="3:1:7:abc" on_node="n1" call-id="5" rc-code="7" op-status="0" interval="0" ' +
  'last-run="1700000000" exec-time="12" op-digest="d41d8"/>\n' +
  '</lrm_resource>\n';
const OTHER = PROBE.replaceAll('web', 'db');

/** Variants of one resource's operation history on a node, keyed by test name. */
const VARIANTS: Readonly<Record<string, string>> = {
  'an identical history': PROBE,
  'another node and call': PROBE.replace('"n1"', '"node-two"').replace('"5"', '"123"'),
  'an entity': PROBE.replace('"n1"', '"a &amp; b"'),
  'non-ASCII letters': PROBE.replace('"n1"', '"größe"'),
  'an empty value': PROBE.replace('"n1"', '""'),
  'an invalid number': PROBE.replace('"12"', '"soon"').replace('"5"', '"later"'),
  'another attribute without a field': PROBE.replace('"probe"', '"update"').replace('"n1"', '"n2"'),
  'another operation': PROBE.replace('"monitor"', '"start"').replace('"7"', '"0"'),
  'another interval': PROBE.replace('interval="0"', 'interval="10000"'),
  'one attribute less': PROBE.replace(' exec-time="12"', ''),
  'one attribute more': PROBE.replace(' exec-time', ' queue-time="1" exec-time'),
  'other quotes': PROBE.replace('"n1"', "'n\"1'"),
  'an equals sign at the end': PROBE.replace('"n1"', '"n="'),
  'another agent': PROBE.replace('apache', 'nginx'),
  'a second record': PROBE.replace(
    '</lrm_resource>',
    '<lrm_rsc_op operation="stop" call-id="9"/></lrm_resource>',
  ),
  'no record': PROBE.replace(/ {2}<lrm_rsc_op.*\n/, ''),
  'another resource before it': PROBE.replaceAll('web', 'mail') + PROBE,
};

function documentOf(histories: readonly string[]): string {
  const nodes = histories.map(
    (text, i) => `<node_state id="${i}"><lrm><lrm_resources>\n${text}</lrm_resources></lrm></node_state>`,
  );
  return `<cib><configuration/><status>${nodes.join('\n')}</status></cib>`;
}

function read(...histories: readonly string[]): NodeState['resources'][] {
  return parseCib(documentOf(histories)).status.nodes.map(({ resources }) => resources);
}

test.each(Object.keys(VARIANTS))(
  "a history parses the same after other nodes' histories as on its own: %s",
  (name) => {
    const plain = OTHER + PROBE;
    const variant = OTHER + (VARIANTS[name] as string);
    const [first] = read(plain);
    const [alone] = read(variant);
    expect(read(plain, plain, variant, plain, variant)).toEqual([first, first, alone, first, alone]);
    expect(read(variant, variant, plain)).toEqual([alone, alone, first]);
  },
);

test('a syntax error in an otherwise repeated history is reported at the correct line', () => {
  const plain = OTHER + PROBE;
  const text = documentOf([plain, plain, OTHER + PROBE.replace('"n1"', '"n<1"')]);
  const line = text.slice(0, text.indexOf('n<1')).split('\n').length;
  expect(() => parseCib(text)).toThrowError(
    expect.objectContaining({ code: 'XML_SYNTAX', position: expect.objectContaining({ line }) }),
  );
});
