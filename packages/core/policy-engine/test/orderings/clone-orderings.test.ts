import type { Clone, ClusterInformation, Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { clone, group } from '../collective-resources.ts';
import { colocation, location, order } from '../constraints.ts';
import { cluster, operation, primitive, started, stopped, up } from '../small-cluster.ts';
import { decided } from '../transition-queries.ts';

const cloned = (id: string, meta: Record<string, string> = {}): Clone =>
  clone(`${id}-clone`, primitive(id), meta);
const clonedGroup = (id: string, meta: Record<string, string> = {}): Clone => ({
  ...cloned(id, meta),
  child: { kind: 'group', id: `${id}-group`, meta: [], params: [], members: [primitive(id)] },
});

/** Returns the inputs of each action, keyed by operation key (without instance number) and node. */
function waits(input: ClusterInformation): Record<string, string[]> {
  const { synapses } = computeTransition(input).graph;
  const names = new Map(
    synapses.map(({ action: { id, operationKey, onNode = '' } }) => [
      id,
      `${operationKey.replace(/:\d+_/, '_')} ${onNode}`.trim(),
    ]),
  );
  return Object.fromEntries(
    synapses.map(({ action, inputs }) => [
      names.get(action.id) as string,
      inputs.map((each) => names.get(each) as string).sort(),
    ]),
  );
}

const starts = (input: ClusterInformation): string[] =>
  Object.keys(waits(input))
    .filter((each) => /^\w+_start_0 n/.test(each))
    .sort();

/** Builds a two-node cluster in which both clones are stopped and `b` is ordered after `a`. */
const down = (b: Record<string, string>, ...more: Constraint[]): ClusterInformation =>
  cluster({
    nodes: ['n1', 'n2'].map((name) => ({ name, histories: { a: stopped('a'), b: stopped('b') } })),
    resources: [cloned('a'), cloned('b', b)],
    constraints: [order('a-clone', 'b-clone'), ...more],
  });

describe('a clone ordered after another clone', () => {
  test('waits for the whole first clone', () => {
    expect(waits(down({}))['b_start_0 n1']).toEqual(['b-clone_start_0']);
    expect(waits(down({}))['b-clone_start_0']).toEqual(['a-clone_running_0']);
  });

  test('with interleave, also waits for the instance on the same node', () => {
    const interleaved = waits(down({ interleave: 'true' }));
    expect(interleaved['b_start_0 n1']).toEqual(['a_start_0 n1', 'b-clone_start_0']);
    expect(interleaved['b_start_0 n2']).toEqual(['a_start_0 n2', 'b-clone_start_0']);
  });

  test('with interleave, does not start on a node that has no instance of the first clone', () => {
    const banned = location('a-clone', 'n2', '-INFINITY');
    expect(starts(down({}, banned))).toEqual(['a_start_0 n1', 'b_start_0 n1', 'b_start_0 n2']);
    expect(starts(down({ interleave: 'true' }, banned))).toEqual(['a_start_0 n1', 'b_start_0 n1']);
  });

  test('stops on a node where the first clone stops only with interleave', () => {
    const up = (b: Record<string, string>): string[] => {
      const input = cluster({
        nodes: ['n1', 'n2'].map((name) => ({ name, histories: { a: started('a'), b: started('b') } })),
        resources: [cloned('a'), cloned('b', b)],
        constraints: [order('a-clone', 'b-clone'), location('a-clone', 'n2', '-INFINITY')],
      });
      return Object.keys(waits(input)).filter((each) => /^\w+_stop_0 n/.test(each));
    };
    expect(up({}).sort()).toEqual(['a_stop_0 n2']);
    expect(up({ interleave: 'true' }).sort()).toEqual(['a_stop_0 n2', 'b_stop_0 n2']);
  });
});

test('an instance that is active on two nodes is not interleaved with an instance on either', () => {
  const pseudoActions = (...places: string[]): string[] => {
    const nodes = ['n1', 'n2'].map((name) => ({
      name,
      histories: {
        ...(places.includes(name) ? { 'a:0': started('a:0') } : {}),
        ...(name === 'n1' ? { b: started('b') } : {}),
      },
    }));
    const after = {
      ...order('a-clone', 'b-clone'),
      firstAction: 'stop',
      thenAction: 'start',
      symmetrical: 'false',
    };
    const input = cluster({
      nodes,
      resources: [cloned('a', { 'globally-unique': 'true' }), cloned('b', { interleave: 'true' })],
      constraints: [after as Constraint],
      // With fencing enabled and no fence device, all resources are unmanaged.
      options: { 'fencing-enabled': 'true' },
    });
    return Object.keys(waits(input)).filter((each) => each.startsWith('b-clone'));
  };
  expect(pseudoActions('n1')).toEqual(['b-clone_running_0', 'b-clone_start_0']);
  expect(pseudoActions('n1', 'n2')).toEqual([]);
});

test('require-all=false: the pseudo-action counts a start that a colocation blocks only later', () => {
  const together = (resource: string, withResource: string, withRole?: string): Constraint =>
    ({
      kind: 'colocation',
      id: `${resource}-with`,
      resource,
      withResource,
      withRole,
      score: 'INFINITY',
      sets: [],
    }) as Constraint;
  const unordered = { sequential: 'false', 'require-all': 'false' };
  const sets = [
    { id: 'any', members: ['a-clone', 'g'], attributes: unordered },
    { id: 'then', members: ['c-clone'], attributes: unordered },
  ];
  const hasPseudoAction = (...more: Constraint[]): boolean => {
    const input = cluster({
      nodes: [{ name: 'n1', histories: { a: stopped('a'), b: stopped('b'), c: started('c') } }],
      resources: [
        cloned('a', { promotable: 'true' }),
        cloned('c', { interleave: 'true' }),
        { kind: 'group', id: 'g', meta: [], params: [], members: [primitive('b')] },
      ],
      constraints: [
        together('a-clone', 'g'),
        together('g', 'a-clone', 'Promoted'),
        { kind: 'order', id: 'sets', orderKind: 'Optional', sets } as Constraint,
        ...more,
      ],
    });
    return 'one-or-more:any' in waits(input);
  };
  expect(hasPseudoAction()).toBe(false);
  expect(hasPseudoAction(order('a-clone', 'g'))).toBe(true);
});

test('require-all=false: the pseudo-action does not count unmanaged resources blocked by a colocation', () => {
  const sets = [
    { id: 'any', members: ['g', 'h', 'z'], attributes: { sequential: 'false', 'require-all': 'false' } },
    { id: 'then', members: ['c-clone'], attributes: {} },
  ];
  const input = cluster({
    nodes: [
      { name: 'n1', histories: up('d') },
      { name: 'n2', histories: { b: [...started('b'), operation('b', 'stop', 3, 1, 0)] } },
      { name: 'n3', histories: up('c', 'd', 'z') },
    ],
    resources: [group('g', 'a', 'b'), cloned('c'), primitive('z'), group('h', 'd')],
    constraints: [
      colocation('h', 'z'),
      colocation('z', 'g'),
      colocation('g', 'c-clone'),
      colocation('g', 'h'),
      { kind: 'order', id: 'sets', sets } as Constraint,
    ],
    options: { 'maintenance-mode': 'true', 'fencing-enabled': 'true' },
  });
  expect(Object.keys(waits(input))).not.toContain('one-or-more:any');
});

test('keeps the start pseudo-actions of unassigned group instances interleaved with another clone', () => {
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: stopped('a'), b: started('b') } },
      { name: 'n2', histories: { a: started('a'), b: started('b') } },
    ],
    resources: [cloned('a'), clonedGroup('b', { interleave: 'true', 'target-role': 'Stopped' })],
    constraints: [order('a-clone', 'b-clone')],
  });
  const { synapses } = computeTransition(input).graph;
  const pseudoActions = synapses
    .map(({ action }) => action.operationKey)
    .filter((key) => /^b-group:\d_start/.test(key));
  expect(pseudoActions.sort()).toEqual(['b-group:0_start_0', 'b-group:1_start_0']);
});

describe('clone-min', () => {
  const after = (minimum: string, ...more: Constraint[]): ClusterInformation =>
    cluster({
      nodes: ['n1', 'n2', 'n3'].map((name) => ({ name, histories: { a: stopped('a'), c: stopped('c') } })),
      resources: [cloned('a', { 'clone-min': minimum }), primitive('c')],
      constraints: [order('a-clone', 'c'), ...more],
    });
  const startsC = (input: ClusterInformation): boolean => starts(input).some((each) => each.startsWith('c_'));

  test('starts the dependent only if at least clone-min instances can start', () => {
    expect(startsC(after('2', location('a-clone', 'n1', '-INFINITY')))).toBe(true);
    expect(startsC(after('3', location('a-clone', 'n1', '-INFINITY')))).toBe(false);
  });

  test('makes the dependent wait for a pseudo-action that has every instance start as an input', () => {
    const pseudoAction = 'clone-one-or-more:a-clone-c';
    expect(waits(after('2'))['c_start_0 n1'] ?? waits(after('2'))['c_start_0 n2']).toEqual([pseudoAction]);
    expect(waits(after('2'))[pseudoAction]).toEqual(['a_start_0 n1', 'a_start_0 n2', 'a_start_0 n3']);
  });

  // The stop of the surplus instance requires its start. That start has no node, so it must not affect the dependent.
  test('stops a surplus instance without restarting the dependent on the other node', () => {
    const sets = [{ members: ['a-clone', 'c'], attributes: {} }];
    const input = cluster({
      nodes: [
        { name: 'n1', histories: { a: started('a'), c: started('c') } },
        { name: 'n2', histories: { a: started('a') } },
      ],
      resources: [cloned('a', { 'clone-max': '1', 'clone-min': '1' }), primitive('c')],
      constraints: [
        order('a-clone', 'c'),
        { kind: 'order', id: 'again', sets },
        location('c', 'n2', '-INFINITY'),
      ],
    });
    expect(decided(input)).toEqual(['Stop a:1']);
  });
});

test.each([cloned, clonedGroup])(
  'stopping a banned instance with changed parameters restarts nothing on other nodes (%#)',
  (cloneOf) => {
    const changed = started('a').map((each) => ({ ...each, opDigest: 'other' }));
    const input = cluster({
      nodes: [
        { name: 'n1', histories: { a: started('a'), c: started('c') } },
        { name: 'n2', histories: { a: changed } },
      ],
      resources: [cloneOf('a'), primitive('c')],
      constraints: [
        order('a-clone', 'c'),
        location('a-clone', 'n2', '-INFINITY'),
        location('c', 'n2', '-INFINITY'),
      ],
    });
    expect(decided(input)).toEqual(['Stop a:1']);
  },
);

test('a group split across nodes is ordered after clone instances that start on any node', () => {
  const members = [primitive('b'), primitive('c')];
  const group = { kind: 'group' as const, id: 'g', meta: [], params: [], members };
  const failed = { ...operation('c', 'stop', 2, 1, 0), id: 'c_last_failure_0' };
  const after = (...histories: Record<string, ReturnType<typeof started>>[]): string[] =>
    decided(
      cluster({
        nodes: histories.map((each, at) => ({ name: `n${at}`, histories: each })),
        resources: [clone('a-clone', primitive('a')), group],
        constraints: [order('a-clone', 'g')],
      }),
    );
  const a = started('a');
  expect(after({ a, b: started('b') }, { c: [failed] })).toEqual(['Start a:1', 'Stop b']);
  expect(after({ a, b: started('b'), c: started('c') }, {})).toEqual(['Start a:1']);
});
