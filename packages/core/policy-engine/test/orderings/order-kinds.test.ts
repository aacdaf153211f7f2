import type { Clone, OrderConstraint } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { group } from '../collective-resources.ts';
import { order } from '../constraints.ts';
import { attributes, cluster, operation, primitive, started, stopped, up } from '../small-cluster.ts';
import { inputsOf } from '../transition-queries.ts';

test('a mandatory ordering still applies alongside a Serialize ordering of the same resources', () => {
  const order = (id: string, orderKind: string): OrderConstraint => ({
    kind: 'order',
    id,
    first: 'store',
    then: 'web',
    orderKind,
    sets: [],
  });
  const constraints = [order('a', 'Serialize'), order('b', 'Mandatory')];
  const nodes = [{ name: 'n1', histories: { store: stopped('store'), web: started('web') } }];
  const input = cluster({ nodes, resources: [primitive('store'), primitive('web')], constraints });
  expect(computeTransition(input).decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual([
    'Start store',
    'Restart web',
  ]);
});

test('then-action defaults to start in an ordering with a tag', () => {
  const follows = (then: string) => {
    const order: OrderConstraint = {
      kind: 'order',
      id: 'o',
      first: 'store',
      firstAction: 'promote',
      then,
      sets: [],
    };
    const input = cluster({
      nodes: [{ name: 'n1' }],
      resources: [primitive('store'), primitive('web')],
      constraints: [order],
    });
    const tags = [{ id: 'tag', members: ['web'] }];
    const { decisions } = computeTransition({ ...input, configuration: { ...input.configuration, tags } });
    return decisions.filter(({ blocked }) => blocked).map(({ subject }) => subject);
  };
  // `store` cannot be promoted. With a resource ID, `then-action` defaults to promote, so the start is not blocked.
  // With a tag it is.
  expect([follows('web'), follows('tag')]).toEqual([[], ['web']]);
});

test('a demote waits for the probe of a resource that the promotion is ordered after', () => {
  const dbClone: Clone = {
    kind: 'clone',
    id: 'c',
    meta: attributes({ promotable: 'true', 'clone-max': '1' }),
    params: [],
    child: primitive('db'),
  };
  const changed = started('db').map((record) => ({ ...record, opDigest: 'other' }));
  const histories = { db: [...changed, operation('db', 'promote', 4)], store: started('store') };
  const input = cluster({
    nodes: [{ name: 'n1', attributes: { 'master-db': '10' }, histories }, { name: 'n2' }],
    resources: [primitive('store'), dbClone],
    constraints: [order('store', 'c', { thenAction: 'promote' })],
  });
  expect(inputsOf(input, 'db_demote_0')).toContain('store_monitor_0');
  const configuration = { ...input.configuration, constraints: [] };
  expect(inputsOf({ ...input, configuration }, 'db_demote_0')).not.toContain('store_monitor_0');
});

test.each([
  { ordered: 'false', waits: true },
  { ordered: 'true', waits: false },
])(
  'the stop of a group with ordered=$ordered waits for the probes of its prerequisite: $waits',
  ({ ordered, waits }) => {
    const meta = attributes({ ordered, 'target-role': 'Stopped' });
    const input = cluster({
      nodes: [{ name: 'n1', histories: up('a', 'b') }],
      resources: [primitive('store'), { ...group('g', 'a', 'b'), meta }],
      constraints: [order('store', 'g')],
    });
    expect(inputsOf(input, 'a_stop_0').includes('store_monitor_0')).toBe(waits);
  },
);

test('a Serialize ordering of a tag also serializes the members of the tag', () => {
  const input = cluster({
    nodes: [{ name: 'n1' }],
    resources: [primitive('a'), primitive('b'), primitive('web')],
    constraints: [order('tag', 'web', { orderKind: 'Serialize' })],
  });
  const tags = [{ id: 'tag', members: ['a', 'b'] }];
  const tagged = { ...input, configuration: { ...input.configuration, tags } };
  expect(inputsOf(tagged, 'b_start_0')).toContain('a_start_0');
});
