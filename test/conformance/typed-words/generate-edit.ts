import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { KNOWN } from './base-cib.ts';
import type { TypedLine } from './typed-line.ts';

type Writer = (random: RandomChoices) => string;

const ANYTHING = [
  ...KNOWN.primitives,
  ...KNOWN.groups,
  ...KNOWN.clones,
  ...KNOWN.members,
  ...KNOWN.constraints,
  't1',
  'role1',
  'nobody',
];

const EDITS: Readonly<Record<string, Writer>> = {
  delete: (random) => {
    const ids = Array.from({ length: random.pick([1, 1, 2]) }, () => random.pick(ANYTHING));
    return `${random.pick(['delete', 'delete', 'delete --force'])} ${ids.join(' ')}`;
  },
  rename: (random) => `rename ${random.pick(ANYTHING)} ${random.pick(['new1', 'new2', 'a'])}`,
  modgroup: (random) =>
    `modgroup ${random.pick(['g', 'g', 'g', 'cl'])} ${random.pick(['add e1', 'add e2 before g1', 'add e3 after g1', 'remove g1', 'remove g2', 'add cl', 'remove a', 'add e4 after g2', 'insert e1', 'add', 'add e1 after', 'remove g1 g2'])}`,
  set: (random) =>
    `set ${random.pick(['a.target-role Stopped', 'a.monitor.interval 30s', 'a.monitor.10s.timeout 5', 'b.state /x', 'a.nothing 1', 'cl.interleave false', 'a.monitor.timeout 90s', 'b.state', 'nobody.x 1', 'pm.promotable false', 'l0.score 10'])}`,
  filter: (random) =>
    `filter "sed '${random.pick(['s/Dummy/Stateful/', 's/10s/20s/', 's/inf:/100:/', 's/Started/Stopped/'])}'" ${random.pick(['', 'a', 'a b', 'c0', 'l0 a'])}`.trim(),

  group: (random) => `group new${random.integer(1, 99)} ${random.pick(['e1 e2', 'e3', 'c d', 'd e4'])}`,
  clone: (random) => `clone new${random.integer(1, 99)} ${random.pick(['e1', 'e2', 'c', 'd', 'g'])}`,
  monitor: (random) =>
    `monitor ${random.pick(['a', 'b', 'c', 'nobody'])} ${random.pick(['10s', '30s:5s', '60'])}`,
  slip: (random) =>
    random.pick([
      'dlete e1',
      'primitve x9 Dummy',
      'grup x9 e1',
      'ordr x9 a c',
      'propety x=1',
      'modgrp g add e1',
      'tg x9 a',
      'grp x9 e1',
    ]),
  erase: (random) => random.pick(['erase nodes', 'erase all']),
  verify: () => 'verify',
  'default-timeouts': (random) =>
    `${random.pick(['default-timeouts', 'default_timeouts'])} ${random.pick(['a', 'b', 'pa', 'nobody', 'a b'])}`,
};

const PROPERTIES = [
  'stonith-enabled',
  'cluster-name',
  'no-quorum-policy',
  '-t stonith-enabled',
  '--true maintenance-mode',
  'nothing',
  'batch-limit',
];
/** Object selectors for the `show` command. */
const SELECTORS = [
  '',
  '',
  'changed',
  'nobody',
  ...['a', 'a b', 'g', 'pm cl', 'l0 c0 o0', 'tm', 't1', 'role1', 'n1', 'cib-bootstrap-options', 'a nobody'],
  ...['primitive', 'location', 'clone', 'group', 'node', 'property', 'rsc_template', 'role', 'tag', 'ms'].map(
    (type) => `type:${type}`,
  ),
  ...['colocation', 'order', 'rsc_ticket', 'op_defaults', 'rsc_defaults', 'fencing_topology', 'alert'].map(
    (type) => `type:${type}`,
  ),
  ...['bundle', 'acl_target', 'user', 'master', 'nothing'].map((type) => `type:${type}`),
  ...[
    'a',
    'b',
    'g',
    'g1',
    'cl',
    'ca',
    'tm',
    'n1',
    'Dummy',
    'Stateful',
    'ocf:pacemaker:Stateful',
    'nobody',
  ].map((name) => `related:${name}`),
  ...[
    'tag:t1',
    'tag:nobody',
    'type:primitive and tag:t1',
    'type:clone and cl',
    'type:primitive and related:a',
  ],
  ...['type:location related:a', 'a or b', '*', 'l*', 'obscure:stat* b', 'obscure:state'],
];
const QUERIES: Readonly<Record<string, Writer>> = {
  show: (random) => `show ${random.pick(['', '', '', 'xml '])}${random.pick(SELECTORS)}`.trim(),
  'get-property': (random) => `${random.pick(['get-property', 'get_property'])} ${random.pick(PROPERTIES)}`,
};

/** Generates a `configure` command that modifies existing objects. */
export function generateEdit(random: RandomChoices): TypedLine {
  const kind = random.pick(Object.keys(EDITS));
  return { kind, line: EDITS[kind]?.(random) ?? '' };
}

/** Generates a read-only `configure` command. */
export function generateQuery(random: RandomChoices): TypedLine {
  const kind = random.pick(['show', 'show', 'show', ...Object.keys(QUERIES)]);
  return { kind, line: QUERIES[kind]?.(random) ?? '', isQuestion: true };
}
