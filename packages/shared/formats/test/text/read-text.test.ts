import { gzipSync } from 'node:zlib';
import { type Configuration, type HoldfastError, validateConfiguration } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import {
  ConfigurationDraft,
  decodeText,
  printConfiguration,
  readConfiguration,
  readStatements,
} from '../../src/index.ts';

const bytes = (text: string, encoding: BufferEncoding = 'utf8'): Uint8Array => Buffer.from(text, encoding);
const read = (...lines: readonly string[]): Configuration => readConfiguration(lines.join('\n'));
/** Prints the configuration as statements, one per line. */
const shown = (configuration: Configuration): string[] =>
  printConfiguration(configuration).trimEnd().replaceAll(' \\\n\t', ' ').split('\n');

/** Returns the position and message of the parse error, or an empty string if the input is accepted. */
function refusal(text: string | Uint8Array): string {
  try {
    readConfiguration(typeof text === 'string' ? text : decodeText(text, 'file'));
  } catch (error) {
    const { message, position } = error as HoldfastError;
    const problem = message.replace(/^(syntax error|invalid text encoding): /, '');
    return `${position?.line}:${position?.column} ${problem.replace(/ \([^()]*line.*\)$/, '')}`;
  }
  return '';
}

describe('file encodings and line endings', () => {
  const text = 'primitive vip IPaddr2 description="Büro" \\\n\tparams ip=192.0.2.10\ncommit\n';
  const same = shown(readConfiguration(text));

  test.each([
    ['UTF-8', bytes(text)],
    ['with a byte-order mark', bytes(`\uFEFF${text}`)],
    ['Windows line endings', bytes(text.replaceAll('\n', '\r\n'))],
    ['classic Mac line endings', bytes(text.replaceAll('\n', '\r'))],
    ['UTF-16, little-endian', bytes(`\uFEFF${text}`, 'utf16le')],
    ['UTF-16, big-endian', Buffer.from(bytes(`\uFEFF${text}`, 'utf16le')).swap16()],
    ['terminal colour codes', bytes(text.replace('params', '\u001b[32mparams\u001b[0m'))],
    ['non-breaking spaces', bytes(text.replace('params ', 'params\u00A0'))],
  ])('%s', (_, saved) => {
    expect(shown(readConfiguration(decodeText(saved)))).toEqual(same);
  });

  test('XML is decoded in the encoding that it declares', () => {
    const document = (encoding: string): string =>
      `<?xml version="1.0" encoding="${encoding}"?><cib><configuration><crm_config/><nodes/><resources>` +
      '<primitive id="a" class="ocf" provider="x" type="y" description="für"/></resources><constraints/></configuration></cib>';
    const latin1 = readConfiguration(decodeText(bytes(document('ISO-8859-1'), 'latin1')));
    expect(latin1.resources[0]?.description).toBe('für');
    expect(readConfiguration(decodeText(bytes(document('UTF-8')))).resources[0]?.description).toBe('für');
    expect(readConfiguration(decodeText(bytes(document('utf-16')))).resources[0]?.description).toBe('für');
    expect(refusal(bytes(document('klingon')))).toBe('1:1 unsupported encoding klingon');
  });

  test('invalid UTF-8 bytes are rejected with their position', () => {
    expect(refusal(bytes('node n1\nnode n2 description="Büro"', 'latin1'))).toBe(
      '2:23 the input is not valid UTF-8',
    );
    expect(refusal(Buffer.concat([bytes('äö'), Buffer.of(0xc3)]))).toBe('1:3 the input is not valid UTF-8');
  });

  test('UTF-16 without a byte-order mark is rejected', () => {
    expect(refusal(bytes('node n1', 'utf16le'))).toBe(
      '1:2 the input contains a zero byte, as UTF-32 and UTF-16 without a byte order mark do',
    );
  });

  test('the error for a compressed file says to decompress it', () => {
    expect(() => decodeText(gzipSync(text))).toThrow(
      expect.objectContaining({ code: 'TEXT_ENCODING', action: expect.stringContaining('decompress it') }),
    );
  });
});

describe('invisible and look-alike characters', () => {
  test.each([
    [
      'primitive \u200Bd1 ocf:pacemaker:Dummy',
      '1:11 the text contains a zero-width space (U+200B): remove it',
    ],
    ['node n1\nprimitive a Dummy params ip=“192.0.2.1”', '2:29 “ is not an ASCII quote: use " or \''],
    ['primitive a Dummy params ip=’x’', '1:29 ’ is not an ASCII quote: use " or \''],
    ['node n1\u0000', '1:8 the text contains a control character (U+0000): remove it'],
    ['location l a –inf: n1', '1:14 – is not an ASCII hyphen: use -'],
    ['location l a －inf: n1', '1:14 － is not an ASCII hyphen: use -'],
    ['property stonith–enabled=false', '1:17 – is not an ASCII hyphen: use -'],
    ['primitive a Dummy meta target‑role=Stopped', '1:30 ‑ is not an ASCII hyphen: use -'],
    ['primitive a Dummy params ip=″192.0.2.1″', '1:29 ″ is not an ASCII quote: use " or \''],
  ])('%s', (text, problem) => {
    expect(refusal(text)).toBe(problem);
  });

  test('are kept inside quotes, with a warning', () => {
    const configuration = read(
      'primitive a Dummy params ip="“192.0.2.1”" x="1\u200B" description="“so” \u{1F469}\u200D\u{1F4BB}"',
    );
    const { warnings } = validateConfiguration(configuration);
    expect(warnings.map(({ problem }) => problem)).toContain(
      'a: ip is enclosed in typographic quotes: “192.0.2.1”',
    );
    expect(shown(readConfiguration(printConfiguration(configuration)))).toEqual(shown(configuration));
  });
});

describe('misplaced punctuation and tokens', () => {
  test.each([
    [
      'primitive a Dummy;primitive b Dummy',
      '1:13 invalid agent "Dummy;primitive": put each statement on its own line',
    ],
    ['order o Mandatory:9 a b', '1:9 a resource set cannot contain the clone instance "Mandatory:9"'],
    ['tag t:9 a', '1:5 invalid tag id "t:9"'],
    ['op_defaults rule defined timeout=5s', '1:26 the attribute is missing before "timeout=5s"'],
    ['group a=1 b', '1:7 the id is missing before "a=1"'],
    [
      'primitive a a ocf:pacemaker:Dummy',
      '1:15 invalid parameter "ocf:pacemaker:Dummy": expected name=value',
    ],
    ['primitive a Dummy op op start timeout=5s', '1:41 operation op: "start" is not expected before timeout'],
    ['group g a, b', '1:9 separate group members with spaces, not commas'],
  ])('%s', (text, problem) => {
    expect(refusal(text)).toBe(problem);
  });
});

test('node-attribute is accepted for a colocation of two resources and rejected for sets, which would ignore it', () => {
  const draft = new ConfigurationDraft(read(...['a', 'b', 'c'].map((id) => `primitive ${id} Dummy`)));
  const add = (line: string): void => draft.update(readStatements(line), 'create');
  expect(() => add('colocation x inf: ( a b ) c node-attribute=rack')).toThrow('not with resource sets');
  add('colocation x inf: a b node-attribute=rack');
  expect(draft.find('x')).toBeDefined();
});

test('several select clauses of an alert are merged', () => {
  const alert = 'alert a /srv/a select fencing select attributes { x } select nodes attributes { y } to /z';
  expect(shown(read(alert))).toEqual(['alert a "/srv/a" select fencing attributes { x y } nodes to "/z"']);
});

describe('several statements about the same object', () => {
  const lines = [
    'property symmetric-cluster=false',
    'property stonith-enabled=false',
    'rsc_defaults resource-stickiness=10',
    'rsc_defaults failure-timeout=5min',
    'op_defaults timeout=60s',
    'op_defaults record-pending=true',
  ];
  const together = [
    'property cib-bootstrap-options: symmetric-cluster=false stonith-enabled=false',
    'rsc_defaults rsc-options: resource-stickiness=10 failure-timeout=5min',
    'op_defaults op-options: timeout=60s record-pending=true',
  ];

  test('options and defaults are merged, whether the statements are loaded, updated or replaced', () => {
    expect(shown(read(...lines))).toEqual(together);
    const updated = new ConfigurationDraft();
    updated.update(readStatements(lines.join('\n')));
    expect(shown(updated.configuration())).toEqual(together);
    const replaced = new ConfigurationDraft(read('property batch-limit=3', 'rsc_defaults priority=1'));
    replaced.replaceSelection(['cib-bootstrap-options', 'rsc-options'], readStatements(lines.join('\n')));
    expect(shown(replaced.configuration())).toEqual(together);
  });

  test('fencing levels of different targets are kept, and those of one target are numbered consecutively', () => {
    const devices = ['a', 'b', 'c'].map((id) => `primitive ${id} stonith:fence_x`);
    const topology = ['fencing_topology n1: a', 'fencing_topology n2: b', 'fencing_topology n1: c'];
    const { fencingTopology } = read('node n1', 'node n2', ...devices, ...topology);
    expect(fencingTopology.map(({ target, index, devices: names }) => `${target} ${index} ${names}`)).toEqual(
      ['n1 1 a', 'n2 1 b', 'n1 2 c'],
    );
  });

  test('defaults with a rule stay in a separate block from unconditional defaults', () => {
    const text = [
      'rsc_defaults rule #uname eq n1 priority=1',
      'rsc_defaults priority=2',
      'rsc_defaults is-managed=true',
    ];
    expect(shown(read(...text))).toEqual([
      'rsc_defaults rsc-options: rule #uname eq n1 priority=1',
      'rsc_defaults rsc-options-0: priority=2 is-managed=true',
    ]);
  });

  test('a constraint that only XML can express stays on the group member that it names', () => {
    const order = 'xml <rsc_order id="o" first="a" first-action="stop" then="b" then-action="stop"/>';
    const loaded = read('primitive a Dummy', 'primitive b Dummy', 'group g a', order);
    expect(loaded.constraints).toMatchObject([{ first: 'a', then: 'b' }]);
  });

  test('fencing levels without a target apply to the nodes that have no levels of their own', () => {
    const devices = ['node n1', 'node n2', 'primitive a stonith:fence_x', 'primitive b stonith:fence_x'];
    for (const topology of [
      ['fencing_topology a b', 'fencing_topology n1: b'],
      ['fencing_topology n1: b', 'fencing_topology a b'],
    ]) {
      const { fencingTopology } = read(...devices, ...topology);
      const levels = fencingTopology.map(
        ({ target, index, devices: names }) => `${target} ${index} ${names}`,
      );
      expect(levels.sort()).toEqual(['n1 1 b', 'n2 1 a', 'n2 2 b']);
    }
  });

  test('an object that is defined twice is rejected unless the definitions are identical', () => {
    expect(refusal('primitive a Dummy\nxml <primitive id="a" class="ocf" provider="x" type="y"/>')).toMatch(
      /^2:1 a is defined twice/,
    );
    expect(refusal('primitive a Dummy\nprimitive a Stateful')).toBe(
      '2:1 a is defined twice, first on line 1',
    );
    expect(refusal('node n1 attributes a=1\nnode n1 attributes b=2')).toMatch(
      /^2:1 node n1 is defined twice/,
    );
    expect(refusal('primitive a Dummy\nprimitive a Dummy')).toBe('');
  });

  test('legacy options are converted to the defaults that replaced them', () => {
    const notes: string[] = [];
    const text = 'rsc_defaults migration-threshold=3\nproperty default-resource-stickiness=100 batch-limit=4';
    expect(shown(readConfiguration(text, { onNote: (note) => notes.push(note) }))).toEqual([
      'property cib-bootstrap-options: batch-limit=4',
      'rsc_defaults rsc-options: resource-stickiness=100 migration-threshold=3',
    ]);
    expect(notes).toEqual([
      'default-resource-stickiness is deprecated: rsc_defaults resource-stickiness=100 is set instead',
    ]);
  });

  test('a trailing comment after a statement is rejected', () => {
    expect(refusal('primitive a Dummy # the first')).toBe(
      '1:19 a comment must be on its own line, above the statement',
    );
    expect(
      read('primitive a Dummy params x="#"', 'location l a rule 1: #uname eq n1').constraints,
    ).toHaveLength(1);
  });

  test('a dangling comma in a fencing topology gets an explanatory error', () => {
    const text = 'primitive ipmi stonith:a\nprimitive pdu stonith:b\nfencing_topology n1: ipmi, pdu';
    expect(refusal(text)).toBe(
      '3:22 misplaced comma: use ipmi,pdu for one fencing level, or ipmi pdu for two levels',
    );
  });
});

describe('a change is validated by its final result', () => {
  const before = read(
    'rsc_template t ocf:pacemaker:Dummy',
    'primitive d1 @t',
    'primitive d3 Dummy',
    'location l d1 5: n1',
  );

  test('a template and the resources based on it can be deleted together, in any order', () => {
    for (const words of [
      ['t', 'd1'],
      ['d1', 't'],
    ]) {
      const draft = new ConfigurationDraft(before);
      draft.delete(words);
      expect(shown(draft.configuration())).toEqual(['primitive d3 Dummy']);
    }
    const draft = new ConfigurationDraft(before);
    expect(() => draft.delete(['t'])).toThrow('template t is still used by d1');
  });

  test('a replacement may reuse an id for another kind of object', () => {
    const draft = new ConfigurationDraft(before);
    const ids = ['t', 'd1', 'd3', 'l'];
    const text = 'group d3 d1\nprimitive d1 ocf:pacemaker:Stateful\nlocation l d1 7: n1';
    draft.replaceSelection(ids, readStatements(text));
    expect(shown(draft.configuration())).toEqual([
      'primitive d1 ocf:pacemaker:Stateful',
      'group d3 d1',
      'location l d1 7: n1',
    ]);
    expect(draft.notes).toEqual([]);
  });

  test('a resource based on a stonith template counts as a fence device', () => {
    const device = [
      'rsc_template ipmi stonith:fence_ipmilan params username=a',
      'primitive f @ipmi params ip=192.0.2.1',
    ];
    const warnings = (...statements: readonly string[]): string[] =>
      validateConfiguration(read(...statements)).warnings.map(({ problem }) => problem);
    expect(warnings(...device)).toEqual([]);
    expect(warnings('primitive a Dummy op monitor interval=9')).toEqual([
      expect.stringContaining('no fence device'),
    ]);
  });
});
