import type { Constraint, Group } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { bundle, clone } from '../collective-resources.ts';
import { location } from '../constraints.ts';
import {
  attributes,
  cluster,
  operation,
  primitive,
  type SmallNode,
  started,
  stopped,
} from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

type Input = ReturnType<typeof cluster>;

const promoted = (id: string) => [...started(id), operation(id, 'promote', 3)];
const group: Group = {
  kind: 'group',
  id: 'g',
  meta: [],
  params: [],
  members: [primitive('s'), primitive('t')],
};

function placeOf(input: Input, id: string, options = PACEMAKER): string | undefined {
  return computeTransition(input, options).state.allResources.find((each) => each.id === id)?.assignedTo
    ?.name;
}

describe('an unmanaged promoted instance', () => {
  test('keeps its dependents with it on a node from which it is banned', () => {
    const nodes: SmallNode[] = [
      { name: 'n1', attributes: { 'master-s': '5' }, histories: { s: promoted('s'), p: stopped('p') } },
      { name: 'n2', histories: { s: started('s'), p: stopped('p') } },
    ];
    const constraints: Constraint[] = [
      location('c', 'n1', '-INFINITY'),
      {
        kind: 'colocation',
        id: 'x',
        sets: [],
        resource: 'p',
        withResource: 'c',
        withRole: 'Promoted',
        score: 'INFINITY',
      },
    ];
    const c = clone('c', primitive('s'), { promotable: 'true', 'is-managed': 'false' });
    const input = cluster({ nodes, resources: [c, primitive('p')], constraints });
    expect(placeOf(input, 'p')).toBe('n1');
  });
});

describe('instances of a cloned group', () => {
  test('an instance with a failed member stays on its node', () => {
    const failed = { ...operation('t:0', 'monitor', 4, 1, 0), id: 't:0_monitor_10000', intervalMs: 10_000 };
    const nodes: SmallNode[] = [
      { name: 'n1', histories: { 's:0': started('s:0'), 't:0': [...started('t:0'), failed] } },
      { name: 'n2', histories: { s: stopped('s'), t: stopped('t') } },
    ];
    const constraints = [location('c', 'n2', '100')];
    const input = cluster({ nodes, resources: [clone('c', group)], constraints });
    expect(placeOf(input, 't:0')).toBe('n1');
  });
});

describe('moving the promoted role', () => {
  test("orders the clone's promote after its demote", () => {
    const nodes: SmallNode[] = [
      { name: 'n1', attributes: { 'master-s': '5' }, histories: { s: promoted('s') } },
      { name: 'n2', attributes: { 'master-s': '50' }, histories: { s: started('s') } },
    ];
    const { synapses } = computeTransition(
      cluster({ nodes, resources: [clone('c', primitive('s'), { promotable: 'true' })] }),
    ).graph;
    const keys = new Map(synapses.map(({ action }) => [action.id, action.operationKey]));
    const inputs = synapses.find(({ action }) => action.operationKey === 'c_promote_0')?.inputs ?? [];
    expect(inputs.map((id) => keys.get(id))).toContain('c_demoted_0');
  });
});

describe('colocations of group members', () => {
  const histories = { s: stopped('s'), t: stopped('t'), p: stopped('p') };
  const nodes: SmallNode[] = [
    { name: 'n1', histories },
    { name: 'n2', histories },
  ];
  const colocation = (resource: string, withResource: string): Constraint => {
    return { kind: 'colocation', id: 'x', sets: [], resource, withResource, score: 'INFINITY' };
  };
  const places = (...constraints: Constraint[]) => {
    const input = cluster({ nodes, resources: [group, primitive('p')], constraints });
    return ['s', 't', 'p'].map((id) => placeOf(input, id));
  };
  const preference = location('p', 'n2', '50');

  test('the last member inherits the dependents of earlier members, so their preferences count twice', () => {
    const withFirst = colocation('p', 's');
    // 75 is more than the preference of 50 counted once, but less than that preference counted twice.
    expect(places(preference, withFirst, location('s', 'n1', '75'))).toEqual(['n2', 'n2', 'n2']);
    expect(places(preference, withFirst, location('s', 'n1', '125'))).toEqual(['n1', 'n1', 'n1']);
  });

  test('the first member follows the mandatory colocation of a later member', () => {
    expect(places(preference, colocation('t', 'p'))).toEqual(['n2', 'n2', 'n2']);
  });
});

describe('an instance beyond clone-max', () => {
  const nodes: SmallNode[] = [
    { name: 'n1', histories: { s: started('s') } },
    { name: 'n2', histories: { s: started('s') } },
  ];

  test('stops even when the lack of a fence device leaves all other instances unmanaged', () => {
    const resources = [clone('c', primitive('s'), { 'clone-max': '1' })];
    const { decisions } = computeTransition(
      cluster({ nodes, resources, options: { 'fencing-enabled': 'true' } }),
    );
    expect(decisions.map(({ verb, subject, fromNode }) => [verb, subject, fromNode])).toEqual([
      ['Stop', 's:1', 'n2'],
    ]);
  });

  test('stops in a promotable clone', () => {
    const resources = [clone('c', primitive('s'), { promotable: 'true', 'clone-max': '1' })];
    const { decisions } = computeTransition(cluster({ nodes, resources }));
    expect(decisions.map(({ verb, subject }) => [verb, subject])).toEqual([['Stop', 's:1']]);
  });

  test('stops in a promotable clone with target-role=Unpromoted', () => {
    const meta = { promotable: 'true', 'clone-max': '1' };
    const resources = [clone('c', primitive('s', { 'target-role': 'Unpromoted' }), meta)];
    const { decisions } = computeTransition(cluster({ nodes, resources }));
    expect(decisions.map(({ verb, subject }) => [verb, subject])).toEqual([['Stop', 's:1']]);
  });
});

test('keeps the instance on the node that the clone prefers, although its primary group cannot run', () => {
  const nodes: SmallNode[] = [
    { name: 'n1', histories: { p: started('p') } },
    { name: 'n2', histories: { p: started('p') } },
  ];
  const constraints: Constraint[] = [
    { kind: 'colocation', id: 'x', sets: [], resource: 'c', withResource: 'g', score: 'INFINITY' },
    location('c', 'n2', 'INFINITY'),
  ];
  // Without a fence device nothing starts, so the group is unassigned and its last member has no allowed node.
  const options = { 'fencing-enabled': 'true' };
  const resources = [group, clone('c', primitive('p'), { 'clone-max': '1' })];
  const { decisions } = computeTransition(cluster({ nodes, resources, constraints, options }));
  expect(decisions.map(({ verb, subject }) => [verb, subject])).toEqual([['Stop', 'p:0']]);
});

test('stops an unpromoted instance whose node no longer has enough capacity', () => {
  const s = primitive('s', { 'target-role': 'Unpromoted' }, { utilization: attributes({ cpu: '3' }) });
  const { decisions } = computeTransition(
    cluster({
      nodes: [{ name: 'n1', utilization: { cpu: '1' }, histories: { s: started('s') } }],
      resources: [clone('c', { ...group, members: [s] }, { promotable: 'true' })],
      options: { 'placement-strategy': 'utilization' },
    }),
  );
  expect(decisions.map(({ verb, subject }) => [verb, subject])).toEqual([['Stop', 's:0']]);
});

test('among unmanaged instances above clone-max, stops the one on an offline node first', () => {
  const nodes: SmallNode[] = [
    { name: 'n1', histories: { s: started('s') } },
    { name: 'n2', histories: { s: started('s') }, online: false },
    { name: 'n3', histories: { s: started('s') }, attributes: { maintenance: 'true' } },
  ];
  const resources = [clone('c', primitive('s'), { 'clone-max': '2' })];
  const input = cluster({ nodes, resources, options: { 'fencing-enabled': 'true' } });
  const stops = computeTransition(input).decisions.filter(({ verb }) => verb === 'Stop');
  expect(stops.map(({ fromNode }) => fromNode)).toEqual(['n2']);
});

test('does not colocate an instance with a group instance that has a blocked member', () => {
  const failedStop = { ...operation('t', 'stop', 3, 1, 0), id: 't_last_failure_0' };
  const histories = { s: started('s'), t: [...started('t'), failedStop], p: started('p') };
  const other = clone('d', primitive('p'), { interleave: 'true' });
  const constraints: Constraint[] = [
    { kind: 'colocation', id: 'x', sets: [], resource: 'd', withResource: 'c', score: 'INFINITY' },
  ];
  const nodes: SmallNode[] = [{ name: 'n1', histories }];
  const input = cluster({ nodes, resources: [clone('c', group), other], constraints });
  expect(placeOf(input, 'p:0')).toBeUndefined();
});

test('does not promote a group instance that has an unmanaged member on another node', () => {
  const member = primitive('t', { 'is-managed': 'false' });
  const c = clone('c', { ...group, members: [primitive('s'), member] }, { promotable: 'true' });
  const nodes: SmallNode[] = [
    { name: 'n1', attributes: { standby: 'true' }, histories: { s: stopped('s'), t: promoted('t') } },
    { name: 'n2', histories: { s: stopped('s'), t: stopped('t') } },
  ];
  const { decisions } = computeTransition(cluster({ nodes, resources: [c] }));
  expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual(['Start s:1']);
});

test('a bundle considers all its dependents by default, and only the first in Pacemaker mode', () => {
  const web = bundle('web', primitive('app'), { replicas: '1' });
  const together = (resource: string): Constraint => ({
    kind: 'colocation',
    id: `${resource}-web`,
    resource,
    withResource: 'web',
    score: '500000',
    sets: [],
  });
  const constraints = [location('x', 'n1', '100'), location('y', 'n2', '900'), together('x'), together('y')];
  const resources = [web, primitive('x'), primitive('y')];
  const input = cluster({ nodes: [{ name: 'n1' }, { name: 'n2' }], resources, constraints });
  expect(placeOf(input, 'web-podman-0')).toBe('n1');
  expect(placeOf(input, 'web-podman-0', HOLDFAST)).toBe('n2');
});
