import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { KNOWN } from './base-cib.ts';
import { generateEdit, generateQuery } from './generate-edit.ts';
import { generateStatement, STATEMENT_KINDS } from './generate-statement.ts';
import type { TypedLine } from './typed-line.ts';

type Writer = (random: RandomChoices) => string;

const RESOURCES = [...KNOWN.primitives, ...KNOWN.groups, ...KNOWN.clones, 'g1', 'ca', 'pa', 't1', 'f1'];

const resource = (random: RandomChoices): string => (random.chance(0.06) ? 'nobody' : random.pick(RESOURCES));
const node = (random: RandomChoices): string => (random.chance(0.06) ? 'nowhere' : random.pick(KNOWN.nodes));

/** Generates a `set`, `delete` or `show` subcommand for one attribute. */
function value(random: RandomChoices, names: readonly string[]): string {
  const name = random.pick(names);
  const to = random.pick(['1', 'Stopped', '"a b"', 'true', '-5', "'x'"]);
  return random.pick([
    `set ${name} ${to}`,
    `set ${name} ${to}`,
    `delete ${name}`,
    `show ${name}`,
    `set ${name}`,
    `remove ${name}`,
  ]);
}

const RESOURCE: Readonly<Record<string, Writer>> = {
  start: (random) => `start ${resource(random)}${random.pick(['', '', ' b'])}`,
  stop: (random) => `stop ${resource(random)}${random.pick(['', '', ' b'])}`,
  promote: (random) => `promote ${random.pick(['pm', 'pm', 'a', 'cl'])}`,
  demote: (random) => `demote ${random.pick(['pm', 'pm', 'a'])}`,
  manage: (random) => `manage ${resource(random)}`,
  unmanage: (random) => `unmanage ${resource(random)}`,
  maintenance: (random) =>
    `maintenance ${resource(random)} ${random.pick(['', 'on', 'off', 'true', 'false', 'no', 'maybe'])}`.trim(),
  meta: (random) => `meta ${resource(random)} ${value(random, ['target-role', 'priority', 'x'])}`,
  param: (random) => `param ${resource(random)} ${value(random, ['state', 'fake'])}`,
  utilization: (random) => `utilization ${resource(random)} ${value(random, ['cpu', 'memory'])}`,
  move: (random) =>
    `${random.pick(['move', 'migrate'])} ${resource(random)} ${node(random)}${random.pick(['', '', ' force', ' PT1H'])}`,
  ban: (random) => `ban ${resource(random)} ${node(random)}${random.pick(['', '', ' force'])}`,
  clear: (random) => `${random.pick(['clear', 'unmove', 'unmigrate', 'unban'])} ${resource(random)}`,
  trace: (random) =>
    `trace ${random.pick(['a', 'b', 'c', 'nobody'])}${random.pick(['', ' start', ' monitor', ' monitor 10', ' probe', ' monitor 0 /var/log/x'])}`,
  untrace: (random) =>
    `untrace ${random.pick(['a', 'b', 'nobody'])}${random.pick(['', ' start', ' monitor'])}`,
  shortened: (random) =>
    random.pick([
      'sta a',
      'sto a',
      'start',
      'stop',
      'meta a',
      'promote',
      'unmanage',
      'nothing a',
      'mai a on',
      'unman a',
      'man a',
      'mv a n2',
      'strt a',
      'unmange a',
      'utl a set cpu 4',
    ]),
};

const NODE: Readonly<Record<string, Writer>> = {
  standby: (random) =>
    `standby ${random.pick([node(random), node(random), 'n1 n2', '--all'])}${random.pick(['', '', ' forever', ' reboot', ' soon'])}`,
  online: (random) => `online ${random.pick([node(random), 'n1 n3', '--all'])}`,
  maintenance: (random) => `maintenance ${node(random)}`,
  ready: (random) => `ready ${node(random)}`,
  attribute: (random) => `attribute ${node(random)} ${value(random, ['rack', 'standby', 'a1'])}`,
  utilization: (random) => `utilization ${node(random)} ${value(random, ['cpu', 'memory'])}`,
  'status-attr': (random) => `status-attr ${node(random)} ${value(random, ['pingd', 'x'])}`,
  shortened: (random) =>
    random.pick([
      'stand n1',
      'attr n1 set x 1',
      'maint n2',
      'nothing',
      'attribute n1',
      'util n1 set cpu 4',
      'stndby n1',
      'onlne n1',
      'atribute n1 set x 1',
    ]),
};

const CONFIGURE: Readonly<Record<string, Writer>> = {
  statement: (random) =>
    random.pick([
      'primitive new Dummy',
      'location new a 10: n2',
      'property maintenance-mode=true',
      'property no-quorum-policy=stop foo=bar',
      'order new c d',
      'colocation new inf: c nobody',
      'group new c d',
      'rsc_defaults resource-stickiness=5',
      'op_defaults timeout=60s',
      'clone new c',
      'primitive new nothing:at:all',
      'tag new a b',
      'xml <rsc_location id="new" rsc="a" node="n2" score="5"/>',
      'monitor b 10s',
      'node n4',
      'fencing_topology f1 f2',
      'ms new c',
      'location new nobody 10: n2',
      'primitive new @tm',
      'rsc_ticket new t: a',
    ]),
  delete: (random) =>
    `${random.pick(['delete', 'delete'])} ${random.pick(['a', 'l0', 'g', 'cl', 'g1', 'n3', 't1', 'tm', 'nobody', 'c0 o0', 'b l0'])}`,
  assist: (random) =>
    `assist ${random.pick(['template e1 e2', 'template a b', 'template e1 pa', 'template', 'weak-bond c d', 'weak-bond e1 e2 e3', 'weak-bond c', 'weak-bond c nobody'])}`,
  rename: (random) => `rename ${random.pick(['a', 'l0', 'g', 'nobody'])} new`,
  modgroup: (random) => `modgroup g ${random.pick(['add e1', 'remove g1', 'add e2 before g1'])}`,
  set: (random) => `set ${random.pick(['a.target-role Stopped', 'b.state /x', 'a.monitor.interval 30s'])}`,
};

const LEVELS = { resource: RESOURCE, node: NODE, configure: CONFIGURE } as const;

/** Generates a complete command of one level, as it would follow `crm` on the command line. */
export function generateCommand(random: RandomChoices, level: keyof typeof LEVELS): TypedLine {
  const writers: Readonly<Record<string, Writer>> = LEVELS[level];
  const kind = random.pick(Object.keys(writers));
  return { kind, line: `${level} ${writers[kind]?.(random) ?? ''}` };
}

const SINGLE: readonly ((random: RandomChoices) => TypedLine)[] = [
  (random) => {
    const kind = random.pick(STATEMENT_KINDS);
    return { kind, line: `configure ${generateStatement(random, kind, 'new')}` };
  },
  generateEdit,
  generateQuery,
  (random) => generateCommand(random, 'resource'),
  (random) => generateCommand(random, 'node'),
];

/** Generates the arguments of a single `crm` invocation. */
export function generateSingle(random: RandomChoices): TypedLine {
  const { kind, line, isQuestion } = random.pick(SINGLE)(random);
  const whole = /^(configure|resource|node) /.test(line) ? line : `configure ${line}`;
  const forced = random.chance(0.1) ? `-F ${whole}` : whole;
  return { kind, line: forced, ...(isQuestion ? { isQuestion } : {}) };
}
