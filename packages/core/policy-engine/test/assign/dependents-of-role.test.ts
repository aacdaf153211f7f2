import type { ClusterInformation, Constraint } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition, isProvisional, Role } from '../../src/index.ts';
import { clone } from '../collective-resources.ts';
import { colocation, location, order } from '../constraints.ts';
import { allStopped, attributes, cluster, operation, primitive, up } from '../small-cluster.ts';

/** The agent and the address both prefer n1. */
function database(more: {
  constraints?: Constraint[];
  roomOnN1?: string;
  scoreOnN2?: string;
}): ClusterInformation {
  const histories = { ...up('db'), ...allStopped('backup', 'vip') };
  return cluster({
    options: { 'placement-strategy': 'utilization' },
    nodes: [
      {
        name: 'n1',
        histories,
        attributes: { 'master-db': '20' },
        utilization: { cpu: more.roomOnN1 ?? '1' },
      },
      {
        name: 'n2',
        histories,
        attributes: { 'master-db': more.scoreOnN2 ?? '10' },
        utilization: { cpu: '1' },
      },
    ],
    resources: [
      clone('dbs', primitive('db'), { promotable: 'true' }),
      primitive('backup', { priority: '1' }, { utilization: attributes({ cpu: '1' }) }),
      primitive('vip'),
    ],
    constraints: [
      ...['backup', 'vip'].map((id) => colocation(id, 'dbs', 'INFINITY', { withRole: 'Promoted' })),
      location('vip', 'n1', '100'),
      ...(more.constraints ?? []),
    ],
  });
}

function placement(input: ClusterInformation): (string | undefined)[] {
  const { allResources } = computeTransition(input).state;
  return ['vip', 'backup'].map((id) => allResources.find((each) => each.id === id)?.assignedTo?.name);
}

const BANNED = { constraints: [location('backup', 'n1', '-INFINITY')] };

test.each([
  ['is banned from', BANNED],
  ['has no room on', { roomOnN1: '0' }],
])(
  'the promoted role avoids a node that one of its dependents %s, unless the input is a plain CIB',
  (_, more) => {
    expect(placement({ ...database(more), avoidsNeedlessStops: true })).toEqual(['n2', 'n2']);
    expect(placement(database(more))).toEqual(['n1', undefined]);
  },
);

test('a lack of room does not send the role to a node from which another dependent is banned', () => {
  const input = database({ roomOnN1: '0', constraints: [location('vip', 'n2', '-INFINITY')] });
  expect(placement({ ...input, avoidsNeedlessStops: true })).toEqual(['n1', undefined]);
});

test('no dependent gets an instance promoted that its agent has ruled out', () => {
  const input = database({ ...BANNED, scoreOnN2: '-1' });
  expect(placement({ ...input, avoidsNeedlessStops: true })).toEqual(['n1', undefined]);
});

test('the scores decide among the nodes on which all dependents can run', () => {
  expect(placement({ ...database({}), avoidsNeedlessStops: true })).toEqual(['n1', 'n1']);
});

test('a plan that starts an instance and promotes none is provisional', () => {
  const isProvisionalWith = (histories: ReturnType<typeof up>) => {
    const resources = [clone('dbs', primitive('db'), { promotable: 'true' })];
    return isProvisional(computeTransition(cluster({ nodes: [{ name: 'n1', histories }], resources })).state);
  };
  expect([isProvisionalWith(allStopped('db')), isProvisionalWith(up('db'))]).toEqual([true, false]);
});

test('a service beside another clone does not draw the primary, unless the input is a plain CIB', () => {
  const histories = allStopped('db', 'proxy', 'vip');
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { ...histories, ...up('db') }, attributes: { 'master-db': '20' } },
      { name: 'n2', histories: { ...histories, ...up('db') }, attributes: { 'master-db': '10' } },
    ],
    resources: [
      clone('dbs', primitive('db'), { promotable: 'true' }),
      clone('proxies', primitive('proxy')),
      primitive('vip'),
    ],
    constraints: [
      colocation('proxies', 'dbs', 'INFINITY'),
      colocation('vip', 'proxies', 'INFINITY'),
      location('vip', 'n2', '100'),
    ],
  });
  const primaryIn = (each: ClusterInformation) =>
    computeTransition(each).state.allResources.find(({ nextRole }) => nextRole === Role.promoted)?.assignedTo
      ?.name;
  expect([primaryIn({ ...input, avoidsNeedlessStops: true }), primaryIn(input)]).toEqual(['n1', 'n2']);
});

const PRIMARY = { db: [operation('db', 'promote', 5)] };

test('the primary does not switch over for a dependent that gets no room on any node', () => {
  const histories = allStopped('backup');
  const attributesOfBoth = { 'master-db': '10' };
  const input = cluster({
    options: { 'placement-strategy': 'utilization' },
    nodes: [
      { name: 'n1', histories: { ...histories, ...PRIMARY }, attributes: attributesOfBoth },
      { name: 'n2', histories: { ...histories, ...up('db') }, attributes: attributesOfBoth },
    ],
    resources: [
      clone('dbs', primitive('db'), { promotable: 'true' }),
      primitive('backup', {}, { utilization: attributes({ cpu: '1' }) }),
    ],
    constraints: [
      colocation('backup', 'dbs', 'INFINITY', { withRole: 'Promoted' }),
      location('backup', 'n2', '100'),
    ],
  });
  expect(computeTransition({ ...input, avoidsNeedlessStops: true }).decisions).toEqual([]);
});

test.each(['true', 'false'])(
  'a dependent stops before a primary that loses its provider (notify=%s)',
  (notify) => {
    const histories = { ...allStopped('disk'), ...PRIMARY, ...up('app') };
    const input = cluster({
      nodes: [{ name: 'n1', histories, attributes: { 'master-db': '10' } }],
      resources: [
        primitive('disk'),
        clone('dbs', primitive('db'), { promotable: 'true', notify }),
        primitive('app'),
      ],
      constraints: [
        location('disk', 'n1', '-INFINITY'),
        order('disk', 'dbs'),
        order('dbs', 'app', { firstAction: 'promote', thenAction: 'start' }),
      ],
    });
    const decisions = (pacemakerCompatible: boolean) =>
      computeTransition(input, { pacemakerCompatible }).decisions.map(
        ({ verb, subject }) => `${verb} ${subject}`,
      );
    expect([decisions(false), decisions(true)]).toEqual([['Stop db:0', 'Stop app'], ['Stop db:0']]);
  },
);
