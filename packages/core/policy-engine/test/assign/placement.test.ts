import type { Constraint, LocationConstraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { colocation, location } from '../constraints.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';

function assignments(input: ReturnType<typeof cluster>): Record<string, string | undefined> {
  const { state } = computeTransition(input);
  return Object.fromEntries(
    state.allResources.filter((r) => r.isPrimitive).map((r) => [r.id, r.assignedTo?.name]),
  );
}

const two = [{ name: 'n1' }, { name: 'n2' }];

test('resource-discovery=exclusive with a rule that matches no node leaves the resource unassigned', () => {
  const expressions = [{ kind: 'attribute' as const, id: 'e', attribute: 'x', operation: 'defined' }];
  const rules = [{ kind: 'rule' as const, id: 'r', score: '10', expressions }];
  const exclusive: Constraint = { kind: 'location', id: 'l', resource: 'a', sets: [], rules };
  const at = (resourceDiscovery: string) =>
    assignments(
      cluster({
        nodes: two,
        resources: [primitive('a')],
        constraints: [{ ...exclusive, resourceDiscovery }],
      }),
    );
  expect(at('always')).toEqual({ a: 'n1' });
  expect(at('exclusive')).toEqual({ a: undefined });
});

describe('node choice', () => {
  test('prefers the higher score, then the node with fewer resources, then the lower name', () => {
    const resources = [primitive('a'), primitive('b'), primitive('c')];
    expect(assignments(cluster({ nodes: two, resources, constraints: [location('c', 'n2', '10')] }))).toEqual(
      {
        a: 'n1',
        b: 'n2',
        c: 'n2',
      },
    );
  });

  test('the current node wins a tie only with a score above 0', () => {
    const nodes = [
      { name: 'n1', histories: { a: stopped('a') } },
      { name: 'n2', histories: { a: started('a') } },
    ];
    expect(
      assignments(cluster({ nodes, resources: [primitive('a', { 'resource-stickiness': '1' })] })),
    ).toEqual({
      a: 'n2',
    });
  });

  test('in an opt-in cluster, only the guest connection follows its container without a location constraint', () => {
    const options = { 'symmetric-cluster': 'false' };
    const inside = { container: 'host' };
    const connection = primitive('guest', inside, { provider: 'pacemaker', type: 'remote' });
    const resources = [primitive('host'), connection, primitive('other', inside)];
    const constraints = [location('host', 'n1', '5')];
    expect(assignments(cluster({ nodes: two, resources, constraints, options }))).toEqual({
      host: 'n1',
      guest: 'n1',
      other: undefined,
    });
  });

  test('an opt-in cluster uses only the nodes named in location constraints', () => {
    const options = { 'symmetric-cluster': 'false' };
    const resources = [primitive('a'), primitive('b')];
    const constraints = [location('a', 'n2', '0')];
    expect(assignments(cluster({ nodes: two, resources, constraints, options }))).toEqual({
      a: 'n2',
      b: undefined,
    });
  });

  test('bans a node that is in standby or has reached migration-threshold', () => {
    const nodes = [
      { name: 'n1', attributes: { standby: 'on' } },
      { name: 'n2', attributes: { 'fail-count-a#start_0': '2', 'last-failure-a#start_0': '1999' } },
    ];
    const resources = [primitive('a', { 'migration-threshold': '2' }), primitive('b')];
    expect(assignments(cluster({ nodes, resources }))).toEqual({ a: undefined, b: 'n2' });
  });
});

describe('location constraints with a role', () => {
  const placed = (role: string, more: Partial<LocationConstraint> = {}) => {
    const constraint = { ...location('a', 'n1', '-INFINITY'), role, ...more } as Constraint;
    return assignments(cluster({ nodes: two, resources: [primitive('a')], constraints: [constraint] })).a;
  };

  test('Started and Unpromoted apply to every instance, Promoted only to promoted instances', () => {
    expect(placed('Started')).toBe('n2');
    expect(placed('Unpromoted')).toBe('n2');
    expect(placed('Slave')).toBe('n2');
    expect(placed('Promoted')).toBe('n1');
  });

  test('resource-discovery=exclusive applies regardless of role, which can leave no allowed node', () => {
    expect(placed('Promoted', { score: '10', resourceDiscovery: 'exclusive' })).toBeUndefined();
    expect(placed('Started', { score: '10', resourceDiscovery: 'exclusive' })).toBe('n1');
  });
});

test('a rule uses its own role; the role of the constraint applies only to its node and score', () => {
  // Matches `crm_simulate` 2.1.5: a rule for the promoted role does not affect a non-promotable resource.
  const rule = (role?: string) => ({
    kind: 'rule' as const,
    id: 'r',
    score: '10',
    ...(role === undefined ? {} : { role }),
    expressions: [{ kind: 'attribute' as const, attribute: '#uname', operation: 'eq', value: 'n2' }],
  });
  const placed = (constraint: Partial<LocationConstraint>) => {
    const constraints: Constraint[] = [
      { kind: 'location', id: 'l', resource: 'a', role: 'Promoted', sets: [], rules: [], ...constraint },
    ];
    return assignments(cluster({ nodes: two, resources: [primitive('a')], constraints }));
  };
  expect(placed({ rules: [rule()] })).toEqual({ a: 'n2' });
  expect(placed({ rules: [rule('Promoted')] })).toEqual({ a: 'n1' });
  expect(placed({ node: 'n2', score: '10' })).toEqual({ a: 'n1' });
});

test('with no-quorum-policy=freeze, reports the start of an instance as blocked for any target-role', () => {
  const started = (role: string) => {
    const meta = attributes({ promotable: 'true', 'target-role': role });
    const resources = [{ kind: 'clone' as const, id: 'c', meta, params: [], child: primitive('a') }];
    const options = { 'no-quorum-policy': 'freeze' };
    const { decisions } = computeTransition(
      cluster({ nodes: [{ name: 'n1' }], resources, options, quorum: false }),
    );
    return decisions.map(({ verb, subject, blocked }) => [verb, subject, blocked]);
  };
  expect(started('Started')).toEqual([['Start', 'a:0', true]]);
  expect(started('Unpromoted')).toEqual([['Start', 'a:0', true]]);
});

describe('colocation', () => {
  test('a mandatory dependent follows its primary, and an anti-colocated one avoids it', () => {
    const resources = [primitive('a'), primitive('b'), primitive('c')];
    const constraints = [
      location('b', 'n2', '100'),
      colocation('a', 'b', 'INFINITY'),
      colocation('c', 'b', '-INFINITY'),
    ];
    expect(assignments(cluster({ nodes: two, resources, constraints }))).toEqual({
      a: 'n2',
      b: 'n2',
      c: 'n1',
    });
  });

  test('the preferences of a dependent influence its primary, scaled by the colocation score', () => {
    const resources = [primitive('a'), primitive('b')];
    const constraints = [location('a', 'n2', '100'), colocation('a', 'b', 'INFINITY')];
    expect(assignments(cluster({ nodes: two, resources, constraints }))).toEqual({ a: 'n2', b: 'n2' });
  });

  test('members of a group stay together, and their stickiness adds up', () => {
    const member = (id: string) => primitive(id, { 'resource-stickiness': '40' });
    const group = {
      kind: 'group' as const,
      id: 'g',
      meta: [],
      params: [],
      members: [member('a'), member('b'), member('c')],
    };
    const running = { a: started('a'), b: started('b'), c: started('c') };
    const nodes = [
      { name: 'n1', histories: running },
      { name: 'n2', histories: {} },
    ];
    const stays = cluster({ nodes, resources: [group], constraints: [location('g', 'n2', '100')] });
    expect(assignments(stays)).toEqual({ a: 'n1', b: 'n1', c: 'n1' });
    const moves = cluster({ nodes, resources: [group], constraints: [location('g', 'n2', '121')] });
    expect(assignments(moves)).toEqual({ a: 'n2', b: 'n2', c: 'n2' });
  });
});

describe('clones', () => {
  test('an anonymous clone has one instance on each node', () => {
    const clone = { kind: 'clone' as const, id: 'c', meta: [], params: [], child: primitive('a') };
    expect(assignments(cluster({ nodes: two, resources: [clone] }))).toEqual({ 'a:0': 'n1', 'a:1': 'n2' });
  });

  test('promotes the instance with the highest promotion score, and none without a score', () => {
    const meta = attributes({ promotable: 'true' });
    const clone = { kind: 'clone' as const, id: 'c', meta, params: [], child: primitive('a') };
    const scored = [
      { name: 'n1', attributes: { 'master-a': '5' } },
      { name: 'n2', attributes: { 'master-a': '10' } },
    ];
    const roles = (nodes: typeof scored | typeof two) =>
      computeTransition(cluster({ nodes, resources: [clone] }))
        .state.allResources.filter((r) => r.isPrimitive && r.nextRole === 4)
        .map((r) => r.assignedTo?.name);
    expect(roles(scored)).toEqual(['n2']);
    expect(roles(two)).toEqual([]);
  });
});

test('the explanation names the constraint that bans a node', () => {
  const input = cluster({
    nodes: two,
    resources: [primitive('a')],
    constraints: [location('a', 'n1', '-INFINITY')],
  });
  const [explained] = computeTransition(input).explanation;
  expect(explained?.nodes.map(({ node, chosen, whyNot }) => [node, chosen, whyNot])).toEqual([
    ['n1', false, 'banned by a-n1'],
    ['n2', true, undefined],
  ]);
});

test('breaks a tie between nodes by comparing their names lexically', () => {
  const nodes = [{ name: 'n2' }, { name: 'n10' }];
  expect(assignments(cluster({ nodes, resources: [primitive('a')] }))).toEqual({ a: 'n10' });
});

test('the dependent of a cloned group avoids an instance that has a blocked member', () => {
  const failed = [
    ...started('x'),
    {
      ...operation('x', 'monitor', 3, 1, 0),
      id: 'x_last_failure_0',
      operationKey: 'x_monitor_10000',
      intervalMs: 10_000,
      opStatus: 0,
    },
  ];
  const monitor = {
    name: 'monitor',
    attributes: { interval: '10s', 'on-fail': 'block' },
    params: [],
    meta: [],
  };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { x: failed, y: started('y'), d: started('d') } },
      { name: 'n2', histories: { x: started('x'), y: started('y'), d: stopped('d') } },
    ],
    resources: [
      {
        kind: 'clone',
        id: 'c',
        meta: [],
        params: [],
        child: {
          kind: 'group',
          id: 'g',
          meta: [],
          params: [],
          members: [primitive('x', {}, { operations: [monitor] }), primitive('y')],
        },
      },
      primitive('d'),
    ],
    constraints: [colocation('d', 'c', 'INFINITY')],
  });
  expect(assignments(input)['d']).toBe('n2');
});

test("a group's colocation applies to the members after an unmanaged member, wherever that member runs", () => {
  const nodes = [{ name: 'n1', histories: { a: started('a') } }, { name: 'n2' }];
  const place = (meta: Record<string, string>) => {
    const members = [primitive('a', meta), primitive('b')];
    const group = { kind: 'group' as const, id: 'g', meta: [], params: [], members };
    const constraints = [location('x', 'n1', '-INFINITY'), colocation('g', 'x', 'INFINITY')];
    return assignments(cluster({ nodes, resources: [group, primitive('x')], constraints }));
  };
  expect(place({})).toEqual({ a: 'n2', b: 'n2', x: 'n2' });
  expect(place({ 'is-managed': 'false' })).toEqual({ a: 'n1', b: undefined, x: 'n2' });
});
