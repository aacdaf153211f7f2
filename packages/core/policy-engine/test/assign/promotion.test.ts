import type { Clone, Constraint, Group, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { formatScores } from '../../../what-if/src/output/scores-text.ts';
import { computeTransition } from '../../src/index.ts';
import { clone } from '../collective-resources.ts';
import { cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { PACEMAKER } from '../transition-queries.ts';

function promotable(child: Primitive | Group, meta: Record<string, string> = {}): Clone {
  return clone('c', child, { promotable: 'true', ...meta });
}

function promotionScores(input: ReturnType<typeof cluster>): string[] {
  return formatScores(computeTransition(input).scores)
    .split('\n')
    .filter((line) => line.includes('promotion score'));
}

const colocation = (more: Partial<Constraint>): Constraint =>
  ({ kind: 'colocation', id: 'x', sets: [], resource: 'c', role: 'Promoted', ...more }) as Constraint;

/** Two nodes that each run an unpromoted instance of `s`. The second also runs `p`. */
const nodes = [
  { name: 'n1', attributes: { 'master-s': '100' }, histories: { s: started('s') } },
  { name: 'n2', attributes: { 'master-s': '50' }, histories: { s: started('s'), p: started('p') } },
];

describe('promotion scores and placement', () => {
  const c = promotable(primitive('s'), { 'resource-stickiness': '0' });
  const placement = (input: ReturnType<typeof cluster>): string[] =>
    formatScores(computeTransition(input).scores)
      .split('\n')
      .filter((line) => line.startsWith('pcmk__clone_assign: s:'));

  test('a negative promotion score does not lower the allocation score', () => {
    const one = [{ name: 'n1', attributes: { 'master-s': '-5' }, histories: { s: started('s') } }];
    expect(placement(cluster({ nodes: one, resources: [c] }))).toEqual([
      'pcmk__clone_assign: s:0 allocation score on n1: 0',
    ]);
  });

  test('a promotion score does not offset a negative location score', () => {
    const avoid = [
      {
        kind: 'location',
        id: 'l',
        resource: 'c',
        node: 'n1',
        score: '-7',
        sets: [],
        rules: [],
      } as Constraint,
    ];
    expect(placement(cluster({ nodes: nodes.slice(0, 1), resources: [c], constraints: avoid }))).toEqual([
      'pcmk__clone_assign: s:0 allocation score on n1: -7',
    ]);
  });

  test('an instance without history reads the promotion score attribute for its own instance number', () => {
    const two = [
      { name: 'n1', histories: { s: started('s') } },
      { name: 'n2', attributes: { 'master-s:1': '9' } },
    ];
    expect(placement(cluster({ nodes: two, resources: [c] }))).toContain(
      'pcmk__clone_assign: s:1 allocation score on n2: 9',
    );
  });
});

describe('colocation of the promoted role', () => {
  const s = promotable(primitive('s'));

  test('an optional colocation counts once, on the node of the primary', () => {
    const constraints = [colocation({ withResource: 'p', score: '30' })];
    const sticky = primitive('p', { 'resource-stickiness': '1' });
    expect(promotionScores(cluster({ nodes, resources: [s, sticky], constraints }))).toEqual([
      's:0 promotion score on n1: 100',
      's:1 promotion score on n2: 80',
    ]);
  });

  test('does not affect the placement of an instance that will not be promoted', () => {
    const constraints = [colocation({ withResource: 'p', score: 'INFINITY' })];
    const { state } = computeTransition(cluster({ nodes, resources: [s, primitive('p')], constraints }));
    const clone = state.resources.find(({ id }) => id === 'c');
    expect(clone?.children.map(({ assignedTo }) => assignedTo?.name).sort()).toEqual(['n1', 'n2']);
  });

  test('a mandatory colocation leaves the instances sorted by their own promotion scores', () => {
    const d: Clone = { ...promotable(primitive('t')), id: 'd' };
    const both = ['n1', 'n2'].map((name, at) => ({
      name,
      attributes: { 'master-s': String(10 - at), 'master-t': String(5 + 9 * at) },
      histories: { s: started('s'), t: started('t') },
    }));
    const constraints = [colocation({ withResource: 'd', score: 'INFINITY' } as Partial<Constraint>)];
    const input = cluster({ nodes: both, resources: [promotable(primitive('s')), d], constraints });
    expect(promotionScores(input)).toEqual(
      expect.arrayContaining(['s:0 promotion score on n1: 10', 's:1 promotion score on n2: 9']),
    );
  });

  test('a mandatory colocation with a stopped resource prevents promotion', () => {
    const constraints = [colocation({ withResource: 'p', score: 'INFINITY' })];
    const resources = [s, primitive('p', { 'target-role': 'Stopped' })];
    expect(promotionScores(cluster({ nodes, resources, constraints }))).toEqual([
      's:0 promotion score on n1: -INFINITY',
      's:1 promotion score on n2: -INFINITY',
    ]);
  });

  test('a blocked instance does not count as a primary, for positive or negative scores', () => {
    const d: Clone = { ...promotable(primitive('t')), id: 'd' };
    const failedStop = [operation('t', 'promote', 2), operation('t', 'stop', 3, 1, 0)];
    const both = [{ ...nodes[0], name: 'n1', histories: { s: started('s'), t: failedStop } }];
    const scores = ['INFINITY', '50', '-50'].map((score) => {
      const constraints = [
        colocation({ withResource: 'd', withRole: 'Promoted', score } as Partial<Constraint>),
      ];
      const [, own] = promotionScores(cluster({ nodes: both, resources: [d, s], constraints }));
      return own;
    });
    const own = (score: string) => `s:0 promotion score on n1: ${score}`;
    expect(scores).toEqual([own('-INFINITY'), own('100'), own('100')]);
  });

  test('a stopped primary matches a node that lacks the node-attribute, whatever the role', () => {
    const stoppedOne = primitive('p', { 'target-role': 'Stopped' });
    const scores = ['Started', 'Promoted'].map((withRole) => {
      const more = { withResource: 'p', withRole, score: '30', nodeAttribute: 'site' };
      const constraints = [colocation(more as Partial<Constraint>)];
      return promotionScores(cluster({ nodes, resources: [s, stoppedOne], constraints }))[0];
    });
    expect(scores).toEqual(Array(2).fill('s:0 promotion score on n1: 130'));
  });

  test('a cloned group is promoted as a whole', () => {
    const group: Group = { kind: 'group', id: 'g', meta: [], params: [], members: [primitive('s')] };
    const constraints = [colocation({ withResource: 'p', score: 'INFINITY' })];
    const sticky = primitive('p', { 'resource-stickiness': '1' });
    const input = cluster({ nodes, resources: [promotable(group), sticky], constraints });
    expect(promotionScores(input)).toEqual([
      'g:1 promotion score on n2: INFINITY',
      'g:0 promotion score on n1: -INFINITY',
    ]);
  });
});

test('omits a non-OCF member from a promotable group and runs the other members', () => {
  const lsb: Primitive = { ...primitive('t'), class: 'lsb' };
  const members = [primitive('s'), lsb];
  const decided = (child: Primitive | Group): string[] => {
    const result = computeTransition(cluster({ nodes: [{ name: 'n1' }], resources: [promotable(child)] }));
    expect(result.state.warnings).toHaveLength(1);
    return result.decisions.map(({ verb, subject }) => `${verb} ${subject}`);
  };
  expect(decided({ kind: 'group', id: 'g', meta: [], params: [], members })).toEqual(['Start s:0']);
  expect(decided(lsb)).toEqual([]);
});

describe('members of a cloned group', () => {
  const group: Group = {
    kind: 'group',
    id: 'g',
    meta: [],
    params: [],
    members: [primitive('s'), primitive('t')],
  };
  const clone = promotable(group);
  const up = { s: started('s'), t: started('t') };

  test('their promotion scores add up, except for a member that is banned from the node', () => {
    const attributes = { 'master-s': '7', 'master-t': '9' };
    const one = [{ name: 'n1', attributes, histories: up }];
    expect(promotionScores(cluster({ nodes: one, resources: [clone] }))).toEqual([
      'g:0 promotion score on n1: 16',
    ]);
    const unique = promotable(
      { ...group, members: [primitive('s'), primitive('t', { 'migration-threshold': '1' })] },
      { 'clone-max': '1', 'globally-unique': 'true' },
    );
    const failed = { 'master-s:0': '7', 'master-t:0': '9', 'fail-count-t:0#start_0': '1' };
    const histories = { 's:0': started('s:0'), 't:0': started('t:0') };
    const tired = [{ name: 'n1', attributes: failed, histories }];
    expect(promotionScores(cluster({ nodes: tired, resources: [unique] }))).toEqual([
      'g:0 promotion score on n1: 7',
    ]);
  });

  test('are stopped if they cannot be assigned to their current node', () => {
    const avoid = {
      kind: 'location',
      id: 'l',
      resource: 'c',
      node: 'n1',
      score: '-INFINITY',
      sets: [],
      rules: [],
    };
    const nodes = [{ name: 'n1', histories: up }];
    const { decisions } = computeTransition(
      cluster({ nodes, resources: [clone], constraints: [avoid as Constraint] }),
    );
    expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual(['Stop s:0', 'Stop t:0']);
  });
});

test('if no instance can be promoted, an unassigned one is considered first for a dependent of the clone', () => {
  const c = promotable(primitive('s', { 'target-role': 'Unpromoted' }), { 'clone-max': '2' });
  const constraints = [colocation({ resource: 'p', role: undefined, withResource: 'c', score: '10' })];
  const input = cluster({ nodes: [{ name: 'n1' }], resources: [c, primitive('p')], constraints });
  const scores = formatScores(computeTransition(input).scores).split('\n');
  // The unassigned instance alone would leave no allowed node, so it is skipped and the other adds its score.
  expect(scores).toContain('pcmk__primitive_assign: p allocation score on n1: 10');
});

test('among equally promotable instances, sorts first the one on the node that the primary prefers', () => {
  const d: Clone = { kind: 'clone', id: 'd', meta: [], params: [], child: primitive('t') };
  const both = ['n1', 'n2'].map((name) => ({ name, histories: { s: started('s'), t: started('t') } }));
  const likes = { kind: 'location', id: 'l', resource: 'd', node: 'n2', score: '500', sets: [], rules: [] };
  const constraints = [colocation({ withResource: 'd', score: 'INFINITY' }), likes as Constraint];
  const resources = [d, promotable(primitive('s'), { interleave: 'true' })];
  expect(promotionScores(cluster({ nodes: both, resources, constraints }))).toEqual([
    's:1 promotion score on n2: INFINITY',
    's:0 promotion score on n1: INFINITY',
  ]);
});

describe('assignment order of instances', () => {
  test('does not sort an instance last because a dependent avoids its node', () => {
    const avoid = [
      { kind: 'location', id: 'l', resource: 'p', node: 'n1', score: '-INFINITY', sets: [], rules: [] },
      { kind: 'colocation', id: 'x', sets: [], resource: 'p', withResource: 'c', score: 'INFINITY' },
    ] as Constraint[];
    const both = [
      { name: 'n1', histories: { s: started('s') } },
      { name: 'n2', histories: { s: started('s') } },
    ];
    const input = cluster({
      nodes: both,
      resources: [primitive('p'), promotable(primitive('s'))],
      constraints: avoid,
    });
    const placed = formatScores(computeTransition(input).scores)
      .split('\n')
      .filter((line) => line.startsWith('pcmk__primitive_assign: s:'));
    expect(placed[0]).toMatch(/s:0/);
  });
});

describe('unmanaged instances', () => {
  test('a started instance keeps its promotion score, but one that a monitor found unpromoted is not promotable', () => {
    const unmanaged = promotable(primitive('s'), { 'is-managed': 'false' });
    const found = { ...started('s')[0], rcCode: 0, opStatus: 4 } as ReturnType<typeof started>[number];
    const both = [
      { name: 'n1', attributes: { 'master-s': '7' }, histories: { s: started('s') } },
      { name: 'n2', attributes: { 'master-s': '7' }, histories: { s: [found] } },
    ];
    expect(promotionScores(cluster({ nodes: both, resources: [unmanaged] }))).toEqual([
      's:0 promotion score on n1: 7',
      's:1 promotion score on n2: -INFINITY',
    ]);
  });
});

describe('the action priority of a promotable clone', () => {
  const synapses = (input: ReturnType<typeof cluster>): string[] =>
    computeTransition(input).graph.synapses.map(
      ({ action, priority }) => `${action.operationKey} ${priority ?? 0}`,
    );
  const one = [{ name: 'n1', attributes: { 'master-s': '100' }, histories: { s: stopped('s') } }];

  test("comes from the clone, because an instance's own priority is replaced by its promotion priority", () => {
    const own = promotable(primitive('s', { priority: '3' }));
    expect(synapses(cluster({ nodes: one, resources: [own] }))).toContain('s_start_0 0');
    const ofClone = promotable(primitive('s'), { priority: '4' });
    expect(synapses(cluster({ nodes: one, resources: [ofClone] }))).toContain('s_start_0 4');
  });

  test('is raised for the first member of a group by a colocation of the promoted role', () => {
    const members = [primitive('s'), primitive('t')];
    const group: Group = { kind: 'group', id: 'g', meta: [], params: [], members };
    const up = { s: started('s'), t: started('t'), p: started('p') };
    const input = cluster({
      nodes: [{ name: 'n1', attributes: { 'master-s': '5' }, histories: up }],
      resources: [promotable(group), primitive('p')],
      constraints: [colocation({ withResource: 'p', score: '30' })],
    });
    expect(synapses(input).filter((each) => each.includes('_promote_'))).toEqual(
      expect.arrayContaining(['s_promote_0 30', 't_promote_0 0']),
    );
  });
});

describe('orderings of promotable clones', () => {
  const inputsOf = (input: ReturnType<typeof cluster>, key: string): string[] => {
    const { synapses } = computeTransition(input).graph;
    const keys = new Map(synapses.map(({ action }) => [action.id, action.operationKey]));
    const found = synapses.find(({ action }) => action.operationKey === key);
    return (found?.inputs ?? []).map((id) => keys.get(id) ?? '').sort();
  };
  const promoted = (id: string) => [...started(id), operation(id, 'promote', 3)];

  test('orders the promote of a recovered instance after its demote', () => {
    const failed = { ...operation('s', 'monitor', 4, 1, 8), id: 's_monitor_10000', intervalMs: 10_000 };
    const one = [
      { name: 'n1', attributes: { 'master-s': '5' }, histories: { s: [...promoted('s'), failed] } },
    ];
    expect(inputsOf(cluster({ nodes: one, resources: [promotable(primitive('s'))] }), 's_promote_0')).toEqual(
      ['c_promote_0', 's_demote_0', 's_start_0'],
    );
  });

  test('members of a group do not wait for each other when it inherits ordered=false from the clone', () => {
    const members = [primitive('s'), primitive('t')];
    const group: Group = { kind: 'group', id: 'g', meta: [], params: [], members };
    const stop = promotable(group, { ordered: 'false', 'target-role': 'Stopped' });
    const up = [{ name: 'n1', histories: { s: promoted('s'), t: promoted('t') } }];
    expect(inputsOf(cluster({ nodes: up, resources: [stop] }), 's_demote_0')).toEqual(['g:0_demote_0']);
  });
});

test('does not reuse the instance number from the old history of a stopped instance', () => {
  const old = Object.fromEntries(['s:0', 's:1'].map((id) => [id, stopped(id)]));
  const one = [{ name: 'n1', histories: old }];
  const { synapses } = computeTransition(
    cluster({ nodes: one, resources: [promotable(primitive('s'))] }),
  ).graph;
  const start = synapses.find(({ action }) => action.operationKey.startsWith('s:'))?.action;
  expect(start?.operationKey).toBe('s:0_start_0');
});

test('reports a started member as becoming unpromoted when it is recovered with its group', () => {
  const failed = [...started('t'), { ...operation('t', 'monitor', 3, 1, 0), id: 't_last_failure_0' }];
  const histories = { s: [...started('s'), operation('s', 'promote', 3)], t: failed };
  const members = [primitive('s'), primitive('t')];
  const c = promotable({ kind: 'group', id: 'g', meta: [], params: [], members });
  const { decisions } = computeTransition(
    cluster({ nodes: [{ name: 'n1', histories }], resources: [c] }),
    PACEMAKER,
  );
  expect(decisions).toContainEqual(
    expect.objectContaining({ subject: 't:0', fromRole: 'Started', toRole: 'Unpromoted' }),
  );
});
