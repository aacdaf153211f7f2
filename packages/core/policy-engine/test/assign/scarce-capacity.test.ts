import type { ClusterInformation } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { clone, group } from '../collective-resources.ts';
import { colocation, location, order } from '../constraints.ts';
import { allStopped, attributes, cluster, primitive, up } from '../small-cluster.ts';

const options = { 'placement-strategy': 'utilization' };
const sized = (id: string, priority = '0') =>
  primitive(id, { priority }, { utilization: attributes({ cpu: '1' }) });

function assignments(input: ClusterInformation, ...ids: readonly string[]): (string | undefined)[] {
  const { allResources } = computeTransition(input).state;
  return ids.map((id) => allResources.find((each) => each.id === id)?.assignedTo?.name);
}

describe('a group whose last member is banned from its node', () => {
  const withRoomOnN2 = (cpu: string) =>
    cluster({
      options,
      nodes: [
        { name: 'n1', utilization: { cpu: '1' }, histories: { ...up('disk'), ...allStopped('app', 'mail') } },
        { name: 'n2', utilization: { cpu }, histories: { ...up('mail'), ...allStopped('disk', 'app') } },
      ],
      resources: [sized('mail', '10'), { ...group('shop'), members: [sized('disk'), primitive('app')] }],
      constraints: [location('mail', 'n2', '100'), location('app', 'n1', '-INFINITY')],
    });

  test('keeps its first member running if the other node is full', () => {
    const input = { ...withRoomOnN2('1'), avoidsNeedlessStops: true } as const;
    expect(assignments(input, 'disk', 'app')).toEqual(['n1', undefined]);
  });

  test('does not draw its provider to a node that has no room for both', () => {
    const { configuration, ...rest } = withRoomOnN2('2');
    const [n1, n2] = configuration.nodes;
    const input = {
      ...rest,
      avoidsNeedlessStops: true,
      configuration: {
        ...configuration,
        nodes: [{ ...n1!, utilization: attributes({ cpu: '2' }) }, n2!],
        resources: [...configuration.resources, sized('base')],
        constraints: [...configuration.constraints, colocation('shop', 'base')],
      },
    } as const;
    expect(assignments(input, 'base', 'disk', 'app')).toEqual(['n1', 'n1', undefined]);
  });

  test('moves if the other node has room', () => {
    const input = { ...withRoomOnN2('2'), avoidsNeedlessStops: true } as const;
    expect(assignments(input, 'disk', 'app')).toEqual(['n2', 'n2']);
  });

  test('stops, as in Pacemaker, if the input is a plain CIB', () => {
    expect(assignments(withRoomOnN2('1'), 'disk', 'app')).toEqual([undefined, undefined]);
  });
});

describe('a resource with a higher priority than the one that it starts after', () => {
  const withNodes = (...names: readonly string[]) =>
    cluster({
      options,
      nodes: names.map((name) => ({ name, utilization: { cpu: '1' }, histories: allStopped('db', 'app') })),
      resources: [sized('db'), sized('app', '10')],
      constraints: [order('db', 'app'), location('app', 'n1', '100')],
    });

  test('leaves the last node to it', () => {
    expect(assignments({ ...withNodes('n1'), avoidsNeedlessStops: true }, 'db', 'app')).toEqual([
      'n1',
      undefined,
    ]);
  });

  test('leaves it even if a clone lies between them', () => {
    const { configuration, ...rest } = withNodes('n1');
    const resources = [...configuration.resources, clone('webs', primitive('web'))];
    const constraints = [order('db', 'webs'), order('webs', 'app')];
    const input = { ...rest, configuration: { ...configuration, resources, constraints } };
    expect(assignments({ ...input, avoidsNeedlessStops: true }, 'db', 'app')).toEqual(['n1', undefined]);
  });

  test('has the first choice while there are two', () => {
    expect(assignments({ ...withNodes('n1', 'n2'), avoidsNeedlessStops: true }, 'db', 'app')).toEqual([
      'n2',
      'n1',
    ]);
  });

  test('takes the last node, as in Pacemaker, if the input is a plain CIB', () => {
    expect(assignments(withNodes('n1'), 'db', 'app')).toEqual([undefined, 'n1']);
  });
});

describe('a provider whose room a third resource would take', () => {
  const withNodes = (...names: readonly string[]) =>
    ({
      ...cluster({
        options,
        nodes: names.map((name) => ({
          name,
          utilization: { cpu: '1' },
          histories: allStopped('db', 'app', 'mail'),
        })),
        resources: [sized('db'), sized('app', '10'), sized('mail', '5')],
        constraints: [order('db', 'app'), location('app', 'n2', '100')],
      }),
      avoidsNeedlessStops: true,
    }) as const;

  test('is placed with the priority of its dependent', () => {
    expect(assignments(withNodes('n1', 'n2'), 'db', 'app', 'mail')).toEqual(['n1', 'n2', undefined]);
  });

  test('is placed before a resource that an anti-colocation ties to its dependent', () => {
    const { configuration, ...rest } = withNodes('n1', 'n2');
    const resources = [sized('db'), sized('app'), sized('mail', '5')];
    const constraints = [...configuration.constraints, colocation('mail', 'app', '-INFINITY')];
    const input = { ...rest, configuration: { ...configuration, resources, constraints } };
    expect(assignments(input, 'db', 'app', 'mail')).toEqual(['n1', 'n2', undefined]);
  });

  test('leaves its dependent no room to waste if it fits nowhere', () => {
    const input = withNodes('n1');
    const [, ...others] = input.configuration.resources;
    const resources = [primitive('db', {}, { utilization: attributes({ cpu: '2' }) }), ...others];
    const configuration = { ...input.configuration, resources };
    expect(assignments({ ...input, configuration }, 'db', 'app', 'mail')).toEqual([
      undefined,
      undefined,
      'n1',
    ]);
  });
});

test('a service does not move for a dependent whose room another dependent takes', () => {
  const input = cluster({
    options,
    nodes: [
      { name: 'n1', utilization: { cpu: '2' }, histories: { ...up('disk', 'db'), ...allStopped('app') } },
      { name: 'n2', utilization: { cpu: '2' }, histories: allStopped('disk', 'db', 'app') },
    ],
    resources: [sized('disk'), sized('db', '10'), sized('app')],
    constraints: [colocation('db', 'disk'), colocation('app', 'disk'), location('app', 'n1', '-INFINITY')],
  });
  expect(assignments({ ...input, avoidsNeedlessStops: true }, 'disk', 'db')).toEqual(['n1', 'n1']);
});

test('a service does not leave the only node of an anti-colocated resource that gets no room there', () => {
  const input = cluster({
    options,
    nodes: [
      { name: 'n1', utilization: { cpu: '1' }, histories: { ...up('db'), ...allStopped('app', 'batch') } },
      { name: 'n2', utilization: { cpu: '1' }, histories: { ...up('app'), ...allStopped('db', 'batch') } },
    ],
    resources: [sized('db', '20'), sized('app', '10'), sized('batch')],
    constraints: [colocation('batch', 'db', '-INFINITY'), location('batch', 'n2', '-INFINITY')],
  });
  expect(assignments({ ...input, avoidsNeedlessStops: true }, 'db', 'app')).toEqual(['n1', 'n2']);
});

describe('two services that avoid the same third one', () => {
  const withRoomOnN1 = (cpu: string) =>
    cluster({
      options,
      nodes: [
        { name: 'n1', utilization: { cpu }, histories: { ...up('mail'), ...allStopped('db', 'batch') } },
        { name: 'n2', utilization: { cpu: '1' }, histories: { ...up('db'), ...allStopped('mail', 'batch') } },
        { name: 'n3', utilization: { cpu: '1' }, histories: { ...up('batch'), ...allStopped('mail', 'db') } },
      ],
      resources: [sized('db', '10'), sized('batch'), sized('mail')],
      constraints: [
        colocation('batch', 'db', '-INFINITY'),
        colocation('mail', 'batch', '-INFINITY'),
        location('db', 'n2', '10'),
        location('mail', 'n1', '100'),
      ],
    });

  test.each([
    ['do not swap their nodes if neither has room for both', '1', ['n2', 'n1']],
    ['come together where there is room, as in Pacemaker', '2', ['n1', 'n1']],
  ])('%s', (_, cpu, expected) => {
    expect(assignments({ ...withRoomOnN1(cpu), avoidsNeedlessStops: true }, 'db', 'mail')).toEqual(expected);
  });
});
