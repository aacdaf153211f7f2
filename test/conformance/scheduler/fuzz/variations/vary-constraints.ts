import type { Constraint, Rule, RuleExpression } from '@holdfast/model';
import { GENERATED_NOW } from '../generated-now.ts';
import type { RandomChoices } from '../random.ts';
import { type Cluster, type Mutable, setPair } from './mutable-cluster.ts';

const iso = (offsetSeconds: number): string =>
  new Date((GENERATED_NOW + offsetSeconds) * 1000).toISOString().replace('.000Z', 'Z');

/** Generates a date expression at its boundary, so that it is only just true or only just false. */
function dateExpression(random: RandomChoices, id: string): Mutable<RuleExpression> {
  const edge = random.pick([-1, 0, 1]);
  const unit = random.pick(['seconds', 'minutes', 'hours', 'days', 'weeks', 'months', 'years']);
  return {
    kind: 'date',
    id,
    ...random.pick([
      { operation: 'gt', start: iso(edge) },
      { operation: 'lt', end: iso(edge) },
      { operation: 'in_range', start: iso(-100), end: iso(edge) },
      { operation: 'in_range', start: iso(edge), end: iso(100) },
      { operation: 'in_range', start: iso(-3600 + edge), duration: { id: `${id}-d`, hours: '1' } },
      { operation: 'in_range', start: iso(-86_400 * 31), duration: { id: `${id}-d`, [unit]: '1' } },
      { operation: 'date_spec', dateSpec: { id: `${id}-s`, ...random.pick(SPECS) } },
    ]),
  };
}

/** Date specs around the generated time: Tuesday, 14 November 2023, 22:13:20 (week 46, day 318). */
const SPECS: readonly Record<string, string>[] = [
  { seconds: '20' },
  { minutes: '0-13' },
  { hours: '22-23', weekdays: '2' },
  { monthdays: '14-' },
  { months: '-11' },
  { years: '2023' },
  { yeardays: '319-' },
  { weeks: '46' },
  { weekyears: '2022' },
];

function expression(random: RandomChoices, id: string): Mutable<RuleExpression> {
  if (random.chance(0.5)) return dateExpression(random, id);
  const attribute = random.pick(['site', 'weight', '#kind', '#uname', '#site-name', '#is_dc', '#id']);
  return {
    kind: 'attribute',
    id,
    attribute,
    ...random.pick([
      { operation: 'defined' },
      { operation: 'not_defined' },
      { operation: random.pick(['lt', 'lte', 'gt', 'gte', 'eq', 'ne']), value: '10', type: 'integer' },
      { operation: random.pick(['lt', 'gte', 'eq']), value: '1.5', type: 'number' },
      { operation: random.pick(['lt', 'gte', 'eq']), value: '10.1', type: 'version' },
      {
        operation: random.pick(['eq', 'ne', 'gt']),
        value: random.pick(['a', 'remote', 'node1', 'true', 'north']),
      },
      { operation: 'eq', value: 'fake', valueSource: random.pick(['param', 'meta']) },
    ]),
  };
}

function makeRule(random: RandomChoices, id: string): Mutable<Rule> {
  const inner = Array.from({ length: random.integer(1, 2) }, (_unused, at) =>
    expression(random, `${id}-${at}`),
  );
  const nested: Mutable<RuleExpression>[] = random.chance(0.2)
    ? [{ kind: 'rule', id: `${id}-n`, booleanOp: 'or', expressions: [expression(random, `${id}-ne`)] }]
    : [];
  return {
    kind: 'rule',
    id,
    ...(random.chance(0.3) ? { booleanOp: random.pick(['and', 'or']) } : {}),
    expressions: [...inner, ...nested],
  };
}

export function addLocationByRule(random: RandomChoices, { configuration }: Cluster): void {
  const resource = random.pick(configuration.resources).id;
  const id = `v${configuration.constraints.length}`;
  const score = random.chance(0.3)
    ? { scoreAttribute: 'weight' }
    : { score: random.pick(['100', '-100', 'INFINITY', '-INFINITY']) };
  const discovery = random.chance(0.2) ? { resourceDiscovery: random.pick(['never', 'exclusive']) } : {};
  const rules = [{ ...makeRule(random, `${id}-r`), ...score }];
  configuration.constraints.push({ kind: 'location', id, resource, sets: [], ...discovery, rules });
}

/** Adds options, meta-attributes or parameters that are conditional on a rule. */
export function addBlockByRule(random: RandomChoices, { configuration }: Cluster): void {
  const resource = random.pick(configuration.resources);
  const id = `w${configuration.constraints.length}-${resource.id}`;
  const [blocks, name, value] = random.pick([
    [resource.meta, 'resource-stickiness', '200'],
    [resource.meta, 'target-role', 'Stopped'],
    [resource.params, 'fake', 'by-rule'],
    [configuration.options, 'no-quorum-policy', 'ignore'],
    [configuration.options, 'stop-all-resources', 'true'],
    [configuration.resourceDefaults, 'is-managed', 'false'],
    [configuration.operationDefaults, 'timeout', '33s'],
  ] as const);
  if (blocks.some((block) => block.id === id)) return;
  const made = { id, rules: [makeRule(random, `${id}-r`)], pairs: [], score: random.pick(['0', '5']) };
  const target = [made];
  setPair(target, id, name, value);
  blocks.push(...target);
}

/** Adds a default that depends on the agent or the operation. */
export function addDefaultByAgent(random: RandomChoices, { configuration }: Cluster): void {
  const id = 'by-agent';
  if (configuration.operationDefaults.some((block) => block.id === id)) return;
  const [about] = [
    random.pick<Mutable<RuleExpression>>([
      { kind: 'resource', id: `${id}-e`, class: 'ocf', provider: 'pacemaker', type: 'Dummy' },
      { kind: 'operation', id: `${id}-e`, name: random.pick(['monitor', 'start', 'stop']) },
      { kind: 'operation', id: `${id}-e`, name: 'monitor', interval: '10s' },
    ]),
  ];
  const pair = random.pick([
    { name: 'timeout', value: '44s' },
    { name: 'on-fail', value: random.pick(['ignore', 'block', 'fence']) },
  ]);
  const rules = [{ kind: 'rule' as const, id: `${id}-r`, expressions: about ? [about] : [] }];
  configuration.operationDefaults.push({ id, rules, pairs: [{ id: `${id}-p`, ...pair }] });
}

const SETS = {
  colocation: { role: ['Started', 'Promoted', 'Unpromoted'], sequential: ['true', 'false'] },
  order: {
    action: ['start', 'stop', 'promote', 'demote'],
    sequential: ['true', 'false'],
    'require-all': ['false'],
  },
  location: { role: ['Promoted', 'Started'] },
  ticket: { role: ['Promoted'] },
} as const;

export function varyConstraint(random: RandomChoices, { configuration }: Cluster): void {
  if (configuration.constraints.length === 0) return;
  const constraint = random.pick(configuration.constraints);
  if (constraint.sets.length > 0) {
    const [name, values] = random.pick<[string, readonly string[]]>(Object.entries(SETS[constraint.kind]));
    random.pick(constraint.sets).attributes[name] = random.pick(values);
    return;
  }
  Object.assign(constraint, plainChange(random, constraint));
}

function plainChange(random: RandomChoices, { kind }: Mutable<Constraint>): object {
  const role = random.pick(['Started', 'Promoted', 'Unpromoted', 'Stopped']);
  switch (kind) {
    case 'location':
      return random.pick([{ role }, { resourceDiscovery: random.pick(['always', 'never', 'exclusive']) }]);
    case 'colocation':
      return random.pick([
        { role },
        { withRole: role },
        { influence: 'false' },
        { nodeAttribute: 'site' },
        { score: '0' },
      ]);
    case 'order':
      return random.pick([
        { firstAction: random.pick(['start', 'stop', 'promote', 'demote']) },
        { thenAction: random.pick(['start', 'stop', 'promote', 'demote']) },
        { symmetrical: random.pick(['true', 'false']) },
        { requireAll: 'false' },
        { orderKind: random.pick(['Optional', 'Mandatory', 'Serialize']) },
      ]);
    case 'ticket':
      return { lossPolicy: random.pick(['stop', 'fence', 'freeze', 'demote']) };
  }
}
