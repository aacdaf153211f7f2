import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { group } from '../collective-resources.ts';
import { colocation, location } from '../constraints.ts';
import { allStopped, cluster, primitive } from '../small-cluster.ts';

test.each([
  ['a primitive', primitive('db')],
  ['a group', { ...group('db'), members: [primitive('disk'), primitive('server')] }],
])('%s goes to the only node of its dependent, although a rival prefers that node', (_, provider) => {
  const histories = allStopped('db', 'disk', 'server', 'app', 'batch');
  const input = cluster({
    nodes: ['n1', 'n2'].map((name) => ({ name, histories })),
    resources: [provider, primitive('batch', { priority: '1' }), primitive('app')],
    constraints: [
      colocation('batch', 'db', '-INFINITY'),
      location('batch', 'n1', '100'),
      colocation('app', 'db'),
      location('app', 'n2', '-INFINITY'),
    ],
  });
  const placement = (avoidsNeedlessStops?: true) => {
    const { allResources } = computeTransition({
      ...input,
      ...(avoidsNeedlessStops && { avoidsNeedlessStops }),
    }).state;
    return ['app', 'batch'].map((id) => allResources.find((each) => each.id === id)?.assignedTo?.name);
  };
  expect(placement(true)).toEqual(['n1', 'n2']);
  // A plain CIB gets Pacemaker's result.
  expect(placement()).toEqual([undefined, 'n1']);
});
