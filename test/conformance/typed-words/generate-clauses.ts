import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { KNOWN } from './base-cib.ts';

/** Returns a random subset of the clauses, in their original order. */
export function some(random: RandomChoices, clauses: readonly string[], probability: number): string[] {
  return clauses.filter(() => random.chance(probability));
}

export function anyNode(random: RandomChoices): string {
  return random.pick(KNOWN.nodes);
}

/** Returns a random resource that a constraint can name. */
export function anyResource(random: RandomChoices): string {
  return random.pick([...KNOWN.primitives, ...KNOWN.groups, ...KNOWN.clones]);
}

const SCORES = [
  '100',
  'inf',
  '-inf',
  'INFINITY',
  '-INFINITY',
  '+50',
  '0',
  '-20',
  'Mandatory',
  'infinity',
  '+inf',
  'soon',
];

export function anyScore(random: RandomChoices): string {
  return random.pick(random.chance(0.7) ? SCORES.slice(0, 5) : SCORES);
}

const EXPRESSIONS = [
  '#uname eq n1',
  '#uname ne n2',
  'pingd gt 0',
  'pingd number:lte 0',
  'defined pingd',
  'not_defined pingd or pingd lte 0',
  '#uname eq n1 and rack eq 2',
  'version version:gt 1.0',
  'date lt 2030-01-01',
  'date gt 2020-05-26',
  'date in start=2020-05-26 end=2030-07-26',
  'date in start=2020-05-26 years=1',
  'date spec hours=9-16 weekdays=1-5',
  'date date_spec years=2030',
  '#kind eq container and #site ne east',
  'rack eq "b c"',
  '#uname string:eq n1',
  'rack integer:gt 3',
  'rack lt 3 or rack gte 5 or not_defined rack',
  'rack number:eq 1.5',
  '#ra-version version:gte 1.2',
  'rack eq param{state}',
  'rack eq literal{x}',
  'date in start=2020-05-26T10:00:00Z months=2 weeks=1',
  'date in end=2030-01-01 start=2020-01-01',
  'date in_range start=2020-01-01 end=2030-01-01',
  'date in start=2020-01-01',
  'date spec years=2030-2040 months=1-6 monthdays=1 weekyears=2030 weeks=1 moon=4',
  'date spec yearsdays=1-100',
  'date spec seconds=1',
  'date lt "2030-01-01 10:00:00"',
  'date eq 2030-01-01',
  '#uname eq n1 and date gt 2020-01-01 and defined rack',
  '#uname eq n1 or #uname eq n2 and rack eq 1',
  '#uname == n1',
  '#UNAME EQ n1',
  'defined',
];

/** Generates a `rule ...` clause, with or without an ID and a score. */
export function anyRule(random: RandomChoices, score: string): string {
  const id = random.chance(0.15) ? `$id=r${random.integer(1, 999)} ` : '';
  const role = random.chance(0.08) ? '$role=Promoted ' : '';
  return `rule ${id}${role}${score === '' ? '' : `${score}: `}${random.pick(EXPRESSIONS)}`;
}

const VALUES = [
  '1',
  'true',
  'yes',
  'off',
  '"a b"',
  "'x y'",
  '/srv/x',
  '30s',
  '5min',
  'a=b',
  '""',
  'a,b',
  '"it\'s"',
  '"#1"',
  '1-5',
];

function pairs(random: RandomChoices, names: readonly string[]): string {
  const chosen = some(random, names, 1.5 / names.length);
  const written = chosen.length > 0 ? chosen : [random.pick(names)];
  return written.map((name) => `${name}=${random.pick(VALUES)}`).join(' ');
}

/** Generates an attribute list after a keyword, with an optional ID, score and rule. */
export function block(random: RandomChoices, keyword: string, names: readonly string[]): string {
  const id = random.chance(0.08) ? `$id=s${random.integer(1, 999)} ` : '';
  const score = random.chance(0.08) ? `${random.integer(1, 9)}: ` : '';
  const rule = random.chance(0.1) ? `${anyRule(random, '')} ` : '';
  return `${keyword} ${id}${score}${rule}${pairs(random, names)}`.trim();
}

export const PARAMETERS = ['state', 'fake', 'op_sleep', 'fail_start_on'];

const META = [
  'target-role=Stopped',
  'target-role=Started',
  'is-managed=false',
  'priority=5',
  'resource-stickiness=100',
  'migration-threshold=3',
  'failure-timeout=10min',
  'multiple-active=stop_only',
  'allow-migrate=true',
  'critical=false',
  'maintenance=true',
  'requires=nothing',
  'resource-stickiness=INFINITY',
  'target-role=Master',
  'priority=-5',
  'failure-timeout=',
  'remote-node=r1',
  'container-attribute-target=host',
];

/** Generates the `meta ...` clause of a resource. */
export function metaOf(random: RandomChoices, more: readonly string[] = []): string {
  return `meta ${some(random, [...more, ...META], 2 / META.length).join(' ')}`.trim();
}

const OPERATIONS = [
  'op monitor interval=10s timeout=20s',
  'op monitor interval=30',
  'op monitor timeout=20s',
  'op monitor interval=10s role=Promoted',
  'op monitor interval=11s role=Master timeout=5s',
  'op monitor interval=60s OCF_CHECK_LEVEL=10',
  'op start timeout=60s',
  'op start timeout=1min interval=0s on-fail=restart',
  'op stop timeout=60s on-fail=block',
  'op monitor interval=15s enabled=false',
  'op monitor interval=20s start-delay=5s record-pending=true',
  'op monitor interval=12s op_params depth=0 op_meta note=x',
  'op monitor interval=13s op_meta 2: rule #uname eq n1 timeout=5',
  'op monitor interval=1h description="once an hour"',
  'op promote timeout=90s',
  'op migrate_to interval=0 timeout=90',
  'op monitor',
  'op start',
];

export function operations(random: RandomChoices): string[] {
  const named = random.chance(0.1) ? [random.pick(['operations $id=ops1', 'operations $id-ref=ops-a'])] : [];
  return [...named, ...some(random, OPERATIONS, 1.5 / OPERATIONS.length)];
}
