import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { KNOWN } from './base-cib.ts';
import {
  anyNode,
  anyResource,
  anyRule,
  anyScore,
  block,
  metaOf,
  operations,
  PARAMETERS,
  some,
} from './generate-clauses.ts';

type Writer = (random: RandomChoices, id: string) => string;

/** The agents to use, limited to those whose metadata crmsh can find on the test host. */
const AGENTS = [
  'Dummy',
  'ocf:pacemaker:Dummy',
  'ocf:heartbeat:Dummy',
  'ocf:pacemaker:Stateful',
  'stonith:null',
  'Delay',
];
const ROLES = ['', '', '', ':Promoted', ':Master', ':Started', ':Slave', ':Stopped'];

const withRole: (random: RandomChoices) => string = (random) => anyResource(random) + random.pick(ROLES);

function resourceBody(random: RandomChoices): string[] {
  return [
    ...(random.chance(0.1) ? ['description="what it is"'] : []),
    ...(random.chance(0.4) ? [block(random, random.pick(['params', 'params', '']), PARAMETERS)] : []),
    ...(random.chance(0.4) ? [metaOf(random)] : []),
    ...(random.chance(0.15) ? [block(random, 'utilization', ['cpu', 'memory'])] : []),
    ...operations(random),
  ];
}

/** Generates resource sets in parentheses, in square brackets or without either. */
function sets(random: RandomChoices, one: () => string): string {
  return Array.from({ length: random.integer(1, 3) }, () => {
    const members = Array.from({ length: random.integer(1, 3) }, one).join(' ');
    const more = random.pick(['', '', '', ' sequential=false', ' require-all=false', ' sequential=true']);
    return random.pick([
      `( ${members}${more} )`,
      `[ ${members}${more} ]`,
      `(${members}${more})`,
      `[ ${members}${more}]`,
      members,
    ]);
  }).join(' ');
}

const ACTIONS = ['', '', '', ':start', ':stop', ':promote', ':demote'];
const KINDS = ['Mandatory', 'Optional', 'Serialize', 'inf', '0', 'mandatory', '100'];
const CLONE_META = [
  'clone-max=2',
  'clone-node-max=1',
  'notify=true',
  'interleave=true',
  'promotable=true',
  'ordered=false',
  'globally-unique=false',
];
const OPTIONS = [
  'no-quorum-policy=ignore',
  'maintenance-mode=false',
  'stonith-timeout=2min',
  'symmetric-cluster=yes',
  'cluster-delay=60s',
  'batch-limit=5',
  'stop-all-resources=false',
  'placement-strategy=balanced',
  'foo=bar',
];
const DEFAULTS = [
  'resource-stickiness=10',
  'migration-threshold=3',
  'failure-timeout=1h',
  'target-role=Started',
];
const OPERATION_DEFAULTS = ['timeout=60s', 'record-pending=true', 'on-fail=restart', 'interval=10s'];
const ACL_RULES = [
  'read xpath:/cib',
  'write xpath:"//nodes//attributes"',
  'read ref:a',
  'deny tag:nvpair',
  'read nodeutil',
  'read status',
  'read node',
  'read nodeattr',
  'read type:node attribute:uname',
  'read cib',
  'write meta:a',
  'write meta:a:target-role',
  'write params:b:state',
  'read utilization:a',
  'write location:a',
  'write property:maintenance-mode',
  'read property',
  'deny node:n1',
  'read ref:a attr:id',
  'deny type:nvpair attr:value',
  'write p1: description="one part" ref:b',
  'read write property',
];

function options(random: RandomChoices, from: readonly string[]): string {
  const set = random.pick([
    '',
    '',
    '',
    '$id=set1 ',
    'set2: ',
    `set${random.integer(3, 99)}: ${anyRule(random, '')} `,
  ]);
  return set + (some(random, from, 1.5 / from.length).join(' ') || from[0]);
}

function location(random: RandomChoices, id: string): string {
  const subject = random.pick([
    anyResource(random),
    anyResource(random),
    `{ ${anyResource(random)} ${anyResource(random)} }`,
    '/web.*/',
    't1',
    `${anyResource(random)} role=Promoted`,
    `${anyResource(random)} resource-discovery=never`,
  ]);
  if (random.chance(0.4)) return `location ${id} ${subject} ${anyScore(random)}: ${anyNode(random)}`;
  const rules = Array.from({ length: random.pick([1, 1, 2, 3]) }, () =>
    anyRule(random, random.pick([anyScore(random), 'pingd', '-inf', '', '10'])),
  );
  return `location ${id} ${subject} ${rules.join(' ')}`;
}

const WRITERS: Readonly<Record<string, Writer>> = {
  primitive: (random, id) =>
    ['primitive', id, random.pick([...AGENTS, '@tm']), ...resourceBody(random)].join(' '),
  rsc_template: (random, id) => ['rsc_template', id, random.pick(AGENTS), ...resourceBody(random)].join(' '),
  group: (random, id) =>
    [
      'group',
      id,
      ...some(random, KNOWN.free, 0.3),
      ...(random.chance(0.3) ? [metaOf(random)] : []),
      ...(random.chance(0.1) ? ['description=x'] : []),
      ...(random.chance(0.1) ? ['params state=1'] : []),
    ].join(' '),
  clone: (random, id) =>
    [
      random.pick(['clone', 'clone', 'ms', 'master']),
      id,
      random.pick(KNOWN.free),
      ...(random.chance(0.6) ? [metaOf(random, CLONE_META)] : []),
      ...(random.chance(0.1) ? ['params state=1'] : []),
    ].join(' '),
  bundle: (random, id) =>
    [
      'bundle',
      id,
      `docker image=pcmk:httpd ${some(random, ['replicas=3', 'replicas-per-host=2', 'options="--log x"', 'run-command=/x', 'network=host'], 0.3).join(' ')}`.trim(),
      ...(random.chance(0.5)
        ? [
            `network ip-range-start=10.1.2.3 host-netmask=24 ${random.pick(['', 'port-mapping port=80', 'port-mapping id=pm1 port=80 internal-port=8080', 'port-mapping port=80 port-mapping range=1-5'])}`.trim(),
          ]
        : []),
      ...(random.chance(0.5)
        ? ['storage storage-mapping target-dir=/var/x source-dir=/srv/x options=rw']
        : []),
      ...(random.chance(0.3) ? [metaOf(random)] : []),
      ...(random.chance(0.5) ? [`primitive ${random.pick(KNOWN.free)}`] : []),
    ].join(' '),
  location,
  colocation: (random, id) => {
    const many = random.chance(0.4)
      ? sets(random, () => withRole(random))
      : `${withRole(random)} ${withRole(random)}`;
    return `${random.pick(['colocation', 'colocation', 'collocation'])} ${id} ${anyScore(random)}: ${many}${random.pick(['', '', '', ' node-attribute=rack'])}`;
  },
  order: (random, id) => {
    const one = (): string => anyResource(random) + random.pick(ACTIONS);
    const kind = random.pick([`${random.pick(KINDS)}: `, `${random.pick(KINDS)}: `, '']);
    const many = random.chance(0.4) ? sets(random, one) : `${one()} ${one()}`;
    return `order ${id} ${kind}${many}${random.pick(['', '', '', ' symmetrical=false', ' symmetrical=No', ' symmetrical=true', ' require-all=false'])}`;
  },
  rsc_ticket: (random, id) =>
    `rsc_ticket ${id} tick: ${random.chance(0.3) ? sets(random, () => withRole(random)) : withRole(random)} ${random.pick(['', 'loss-policy=stop', 'loss-policy=fence', 'loss-policy=freeze'])}`.trim(),
  property: (random) => `property ${options(random, OPTIONS)}`,
  rsc_defaults: (random) => `rsc_defaults ${options(random, DEFAULTS)}`,
  op_defaults: (random) => `op_defaults ${options(random, OPERATION_DEFAULTS)}`,
  fencing_topology: (random) =>
    `fencing_topology ${random.pick(['f1 f2', 'f1,f2', 'n1: f1 f2', 'n1: f1,f2 n2: f2', 'attr:rack=1 f1 f2', 'pattern:n.* f1 f2 pattern:m.* f2', 'n1: f1', 'f1', 'n1: f1 n2: f1,f2 f2 attr:rack=2 f2', 'attr:rack=1 f1,f2 n3: f1'])}`,
  role: (random, id) => `role ${id} ${some(random, ACL_RULES, 0.15).join(' ') || ACL_RULES[0]}`,
  acl_target: (random, id) =>
    `acl_target ${id} ${random.pick(['role1', 'role1', 'role1 role1', 'nobody', ''])}`.trim(),
  tag: (random, id) =>
    `tag ${id}${random.pick(['', '', ':'])} ${some(random, [...KNOWN.primitives, 'g', 'l0'], 0.4).join(' ') || 'a'}`,
  alert: (random, id) =>
    [
      'alert',
      id,
      random.pick(['/srv/alert.sh', '"/srv/a b.sh"']),
      ...some(
        random,
        [
          'attributes x=1 y="2 3"',
          'meta timeout=60s',
          'select fencing',
          'select nodes resources',
          'select attributes { standby shutdown }',
          'to /var/log/x',
          'to { /var/log/y attributes z=1 }',
          'to "a b" meta timeout=5s',
        ],
        0.25,
      ),
    ].join(' '),
  node: (random, id) =>
    [
      'node',
      random.pick([
        id,
        `${random.integer(10, 99)}: ${id}`,
        `${id}:member`,
        'n1',
        `${id}:remote`,
        `${id}:ping`,
      ]),
      ...some(
        random,
        ['attributes rack=1', 'attributes standby=on mem="16 G"', 'utilization cpu=4 memory=1024'],
        0.3,
      ),
    ].join(' '),
  monitor: (random) =>
    `monitor ${random.pick([...KNOWN.primitives, 'pa'])}${random.pick(['', '', ':Started', ':Promoted', ':Master'])} ${random.pick(['60s', '30', '60s:30s', '1min:20', '10s:', '5m:60'])}`,
};

export const STATEMENT_KINDS: readonly string[] = Object.keys(WRITERS);

/** Generates a statement of one kind, sometimes with a typo or an unusual layout. */
export function generateStatement(
  random: RandomChoices,
  kind: string,
  id = `x${random.integer(1, 99)}`,
): string {
  const statement = WRITERS[kind]?.(random, id) ?? '';
  const written = random.chance(0.1) ? mistyped(random, statement) : statement;
  return random.chance(0.1) ? laidOut(random, written) : written;
}

/** Varies the layout of a statement with continuation lines, extra spaces, an uppercase keyword or `id=`. */
function laidOut(random: RandomChoices, statement: string): string {
  const at = statement.indexOf(' ', random.integer(1, statement.length));
  const [before, after] = at < 0 ? [statement, ''] : [statement.slice(0, at), statement.slice(at + 1)];
  return random.pick([
    `${before} \\\n\t${after}`,
    `${before} \\\n${after}`,
    `${before}   ${after}`,
    `  ${statement}  `,
    statement.replace(/^\w+/, (word) => word.toUpperCase()),
    statement.replace(/^(\w+) (\w+)(?= )/, '$1 id=$2'),
  ]);
}

/** Drops, duplicates or respells one token of a statement. */
function mistyped(random: RandomChoices, statement: string): string {
  const words = statement.split(' ');
  const at = random.integer(1, words.length - 1);
  const word = words[at] ?? '';
  const changed = random.pick([
    [],
    [word, word],
    [word.toUpperCase()],
    [`${word}x`],
    [word.replace('=', ' = ')],
    [word.replace(/^(\w+=)(\w+)$/, '$1"$2"')],
  ]);
  return [...words.slice(0, at), ...changed, ...words.slice(at + 1)].join(' ');
}
