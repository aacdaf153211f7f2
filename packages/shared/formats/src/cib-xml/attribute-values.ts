import type { XmlElement } from './xml-element.ts';

interface ValueRule {
  readonly pattern: RegExp;
  readonly expected: string;
}

const INTEGER: ValueRule = { pattern: /^\s*[+-]?\d+\s*$/, expected: 'an integer' };
const BOOLEAN: ValueRule = { pattern: /^\s*(true|false|0|1)\s*$/i, expected: 'true or false' };
const PORT: ValueRule = { pattern: /^\s*\d+\s*$/, expected: 'a port number' };
const CONTAINER = {
  replicas: INTEGER,
  'replicas-per-host': INTEGER,
  masters: INTEGER,
  'promoted-max': INTEGER,
};

/** Syntax rules for attributes of any element. `parseCib` itself accepts more spellings of scores. */
const EVERYWHERE: Readonly<Record<string, ValueRule>> = {
  score: { pattern: /^\s*[+-]?(\d+|INFINITY)\s*$/, expected: 'an integer, INFINITY or -INFINITY' },
  'boolean-op': { pattern: /^(and|or)$/, expected: '"and" or "or"' },
};

/** Rules for element-specific attributes that configuration validation does not check elsewhere. */
const VALUES: Readonly<Record<string, Readonly<Record<string, ValueRule>>>> = {
  node: {
    // The node types of all schema versions.
    type: {
      pattern: /^(member|normal|ping|pseudo|remote)$/,
      expected: 'a node type such as member or remote',
    },
  },
  docker: CONTAINER,
  rkt: CONTAINER,
  podman: CONTAINER,
  network: { 'control-port': INTEGER, 'host-netmask': INTEGER, 'add-host': BOOLEAN },
  'port-mapping': {
    port: PORT,
    'internal-port': PORT,
    range: { pattern: /^\d+-\d+$/, expected: 'a range such as 80-90' },
  },
  acl_permission: { kind: { pattern: /^(read|write|deny)$/, expected: 'read, write or deny' } },
};

/** Attributes of which an element must have exactly one. */
const ONE_OF: Readonly<Record<string, readonly string[]>> = {
  'port-mapping': ['port', 'range'],
  'storage-mapping': ['source-dir', 'source-dir-root'],
  acl_permission: ['xpath', 'reference', 'object-type'],
  'fencing-level': ['target', 'target-pattern', 'target-attribute'],
};

/** Pairs of equivalent attributes, of which an element may have only one. */
const NOT_BOTH: Readonly<Record<string, readonly [string, string]>> = {
  docker: ['masters', 'promoted-max'],
  rkt: ['masters', 'promoted-max'],
  podman: ['masters', 'promoted-max'],
  rsc_order: ['kind', 'score'],
};

/** Reports invalid attribute values and conflicting attributes. */
export function checkValues(
  element: XmlElement,
  report: (element: XmlElement, problem: string) => void,
): void {
  const { name, attributes } = element;
  for (const [attribute, value] of Object.entries(attributes)) {
    const rule = VALUES[name]?.[attribute] ?? EVERYWHERE[attribute];
    if (rule === undefined || rule.pattern.test(value)) continue;
    report(element, `invalid ${attribute} "${value}" in <${name}>: expected ${rule.expected}`);
  }
  const given = (names: readonly string[]): readonly string[] =>
    names.filter((each) => attributes[each] !== undefined);
  const alternatives = ONE_OF[name];
  if (alternatives !== undefined && given(alternatives).length !== 1) {
    report(element, `<${name}> requires exactly one of these attributes: ${alternatives.join(', ')}`);
  }
  const same = NOT_BOTH[name];
  if (same !== undefined && given(same).length === 2) {
    report(element, `<${name}> cannot have both ${same.join(' and ')}`);
  }
}
