import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { injectEvents, nodeLossForecast } from '../src/index.ts';
import { settle } from '../src/preview/settle.ts';

const NOW = 1_800_000_000;
const NODES = ['n1', 'n2', 'n3'];

/** Returns the node loss forecast for a settled cluster with a fence device and the given statements. */
function lossesWith(statements: readonly string[], nodes = NODES): ReturnType<typeof nodeLossForecast> {
  const fixed = [
    ...nodes.map((node) => `node ${node}`),
    'primitive f stonith:fence_x op monitor interval=60s',
  ];
  const input = {
    header: { 'have-quorum': '1', 'execution-date': String(NOW) },
    configuration: readConfiguration([...fixed, ...statements].join('\n')),
    status: { nodes: [], tickets: [] },
  };
  return nodeLossForecast(settle(injectEvents(input, { nodesUp: nodes }, NOW).information, NOW).information);
}

const service = (id: string) => `primitive ${id} ocf:pacemaker:Dummy op monitor interval=10s`;
const only = (id: string) => [`location no2 ${id} -inf: n2`, `location no3 ${id} -inf: n3`];
const WHY = 'n2: banned by no2; n3: banned by no3';

test.each([
  ['has to be with', ['colocation with-db inf: ip db']],
  ['waits for', ['order db-first db ip', 'location home ip 100: n1']],
])('lists the root cause before a resource that %s it', (_, relation) => {
  const losses = lossesWith([service('ip'), service('db'), ...relation, ...only('db')]);
  expect(losses('n1').map(({ resource }) => resource)).toEqual(['db', 'ip']);
  expect(losses('n1')[0]?.reason).toBe(WHY);
});

test('reports both of two mutually colocated resources', () => {
  const ring = [
    'colocation ab inf: a b',
    'colocation ba inf: b a',
    'location b2 b -inf: n2',
    'location b3 b -inf: n3',
  ];
  const losses = lossesWith([service('a'), service('b'), ...ring, ...only('a')]);
  expect(
    losses('n1')
      .map(({ resource }) => resource)
      .sort(),
  ).toEqual(['a', 'b']);
});

test('names clone-min as the reason when too few instances would remain', () => {
  const cloneStatements = ['clone backs back meta clone-min=2', 'location no3 backs -inf: n3'];
  const losses = lossesWith([service('back'), ...cloneStatements, service('front'), 'order o backs front']);
  expect(losses('n1')).toEqual([
    { resource: 'front', reason: 'too few clone instances are running (clone-min, o)' },
  ]);
});

test('does not report a fence device that can run only on the lost node', () => {
  const device = [
    'primitive power-n2 stonith:fence_x op monitor interval=60s',
    'location l power-n2 -inf: n2',
  ];
  const losses = lossesWith([service('web'), ...device], ['n1', 'n2']);
  expect([losses('n1'), losses('n2')]).toEqual([[], []]);
});
