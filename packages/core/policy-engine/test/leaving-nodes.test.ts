import { expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { clone } from './collective-resources.ts';
import { cluster, primitive, type SmallNode, started, stopped } from './small-cluster.ts';

const running = { s: started('s') };
const decided = (init: Parameters<typeof cluster>[0]): string[] =>
  computeTransition(cluster(init))
    .decisions.filter(({ subject }) => subject.startsWith('s:'))
    .map(({ verb, subject }) => `${verb} ${subject}`);

test.each([
  ['shuts down ranks no higher than one on an offline node', { shutdown: '1500' }, 's:0'],
  ['is in standby comes first, as it can still be moved', { standby: 'on' }, 's:1'],
])('when instances must move, one on a node that %s', (_text, why, moved) => {
  const nodes: SmallNode[] = [
    { name: 'n1', online: false, histories: running },
    { name: 'n2', attributes: why, histories: running },
    { name: 'n3', histories: { s: stopped('s') } },
  ];
  const options = { 'fencing-enabled': 'true', 'have-watchdog': 'true' };
  const stays = moved === 's:0' ? 's:1' : 's:0';
  expect(decided({ nodes, resources: [clone('c', primitive('s'))], options }).sort()).toEqual(
    [`Move ${moved}`, `Stop ${stays}`].sort(),
  );
});

test.each([
  ['shuts down', { shutdown: '1500' }, 'Stop s:1'],
  ['is in standby', { standby: 'on' }, 'Stop s:0'],
])('among unmanaged instances above clone-max, chooses which to stop when a node %s', (_text, why, stop) => {
  const banned = { kind: 'location' as const, id: 'l', resource: 'c', node: 'n1', score: '-INFINITY' };
  const nodes: SmallNode[] = [
    { name: 'n1', histories: running },
    { name: 'n2', attributes: why, histories: running },
  ];
  const constraints = [{ ...banned, sets: [], rules: [] }];
  // Without a fence device nothing moves. Only instances above `clone-max` are stopped.
  const options = { 'fencing-enabled': 'true' };
  expect(
    decided({ nodes, resources: [clone('c', primitive('s'), { 'clone-max': '1' })], constraints, options }),
  ).toEqual([stop]);
});

test('among unmanaged instances above clone-max, stops the one on the node with the lower node score', () => {
  const nodes: SmallNode[] = ['n1', 'n2'].map((name) => ({ name, histories: running }));
  const options = { 'fencing-enabled': 'true' };
  const { configuration, ...rest } = cluster({
    nodes,
    resources: [clone('c', primitive('s'), { 'clone-max': '1' })],
    options,
  });
  const scored = configuration.nodes.map((node) => (node.name === 'n2' ? { ...node, score: '5' } : node));
  const { decisions } = computeTransition({ ...rest, configuration: { ...configuration, nodes: scored } });
  expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual(['Stop s:0']);
});
