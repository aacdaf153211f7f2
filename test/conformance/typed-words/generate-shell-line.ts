import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { KNOWN } from './base-cib.ts';
import { anyNode, anyResource } from './generate-clauses.ts';
import type { TypedLine } from './typed-line.ts';

type Writer = (random: RandomChoices) => string;

/** Statements for generated scripts. Some are refused because their object already exists. */
const STATEMENTS = [
  'primitive q Dummy op monitor interval=10s',
  'primitive q ocf:pacemaker:Dummy params fake="a b"',
  'primitive a Dummy',
  'group gq e1 e2',
  'clone cq e3 meta interleave=true',
  'location lq b 10: n2',
  'location lq e4 rule -inf: #uname eq n3',
  'order oq c d',
  'colocation cq inf: c',
  'primitve q9 Dummy',
  'primitive q8',
  'property no-quorum-policy=stop',
  'rsc_defaults resource-stickiness=100',
  'delete l0',
  'modgroup g add e5',
  'rename b beta',
];

/** Generates a script of one to three statements, followed by `commit`. */
function script(random: RandomChoices): readonly string[] {
  const count = random.integer(1, 3);
  const lines = Array.from({ length: count }, () => random.pick(STATEMENTS));
  return [...lines, 'commit'];
}

const printed = (lines: readonly string[]): string =>
  `printf '%s\\n' ${lines.map((each) => `'${each}'`).join(' ')}`;

const WRITERS: Readonly<Record<string, Writer>> = {
  'piped statements': (random) => `${printed(script(random))} | crm configure`,
  'piped session': (random) =>
    `${printed(['configure', ...script(random), 'up', `resource stop ${random.pick(KNOWN.primitives)}`])} | crm`,
  'script file': (random) =>
    `${printed(['configure', ...script(random)])} > s.crm; crm ${random.pick(['-f', '-f', '-F -f'])} s.crm`,
  'file as input': (random) =>
    random.pick([
      'crm configure < more.crm',
      'crm configure load update - < more.crm',
      'cat more.crm | crm configure load update -',
      'crm configure load update more.crm',
      'crm configure load xml update more.xml',
    ]),
  'whole words': (random) =>
    random.pick([
      `crm 'configure delete ${random.pick(['l0', 'c0', 'e1'])}'`,
      'crm configure \'primitive q Dummy params fake="a b"\'',
      `crm configure location lq ${anyResource(random)} rule -inf: '#uname' eq ${anyNode(random)}`,
      'crm configure primitive q Dummy params fake=\'a b\' state="/run/q 1"',
      `crm -n configure property batch-limit=${random.integer(5, 50)}`,
      `crm configure filter "sed 's/10s/20s/'" a`,
      `crm configure filter "sed '/^primitive/s/Dummy/Stateful/'"`,
    ]),
};

const QUERIES: Readonly<Record<string, Writer>> = {
  resources: (random) =>
    random.pick([
      'crm resource status',
      'crm resource list',
      'crm resource show',
      `crm resource status ${random.pick(KNOWN.primitives)}`,
      `crm resource locate ${anyResource(random)}`,
      `crm resource constraints ${random.pick(KNOWN.primitives)}`,
      'crm resource param b show state',
      'crm resource meta a show target-role',
      `crm resource failcount ${random.pick(KNOWN.primitives)} show ${anyNode(random)}`,
    ]),
  nodes: (random) =>
    random.pick([
      'crm node show',
      `crm node show ${anyNode(random)}`,
      `(crm node attribute ${anyNode(random)} set site "a b"; crm node standby ${anyNode(random)}) > log 2>&1; crm node show`,
      'crm node server',
    ]),
  configuration: (random) =>
    random.pick([
      'crm configure show',
      `crm -D plain configure show ${anyResource(random)}`,
      `crm configure show type:${random.pick(['primitive', 'order', 'node'])}`,
      'crm configure show xml a',
      'crm configure save -',
      'crm configure save own.crm a b; cat own.crm',
      'crm configure get-property cluster-name',
    ]),
};

/** Generates a system shell command line that calls `crm`. */
export function generateShellLine(random: RandomChoices): TypedLine {
  const isQuestion = random.chance(0.4);
  const writers = isQuestion ? QUERIES : WRITERS;
  const kind = random.pick(Object.keys(writers));
  const line = writers[kind]?.(random) ?? '';
  return isQuestion ? { kind, line, isQuestion } : { kind, line };
}
