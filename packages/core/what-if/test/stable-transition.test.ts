import { readConfiguration } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { computeTransition, type PolicyResult } from '@holdfast/policy-engine';
import { expect, test } from 'vitest';
import { computeStableTransition, type InjectedEvents, injectEvents, playGraph } from '../src/index.ts';

const NOW = 1_800_000_000;

/** Returns the starts and stops of ten consecutive transitions, one line for each that has any. */
function changes(
  statements: readonly string[],
  compute: (input: ClusterInformation) => PolicyResult,
  events: InjectedEvents = { nodesUp: ['n1', 'n2'] },
): string[] {
  const input = {
    header: { 'have-quorum': '1', 'execution-date': String(NOW) },
    configuration: readConfiguration(statements.join('\n')),
    status: { nodes: [], tickets: [] },
  };
  let { information } = injectEvents(input, events, NOW);
  const all: string[] = [];
  for (let round = 0; round < 10; round++) {
    const played = playGraph(compute(information).graph, information, { nowSeconds: NOW, failures: [] });
    information = played.information;
    const ended = played.executed.flatMap(({ task, resource, node }) =>
      task === 'start' || task === 'stop' ? [`${task} ${resource} ${node}`] : [],
    );
    if (ended.length > 0) all.push(ended.join(', '));
  }
  return all;
}

const service = (id: string, stickiness: string) =>
  `primitive ${id} ocf:pacemaker:Dummy meta resource-stickiness=${stickiness} utilization cpu=4`;

/** Two resources with an optional colocation, and no node with the capacity for both. */
const LOW_CAPACITY = [
  'node n1 utilization cpu=5',
  'node n2 utilization cpu=4',
  service('a', 'INFINITY'),
  service('b', '200'),
  'colocation near 500: a b',
  'property stonith-enabled=false placement-strategy=balanced',
];

const plain = (input: ClusterInformation) => computeTransition(input);

// In generated cluster 91017096, the two resources swapped nodes in every transition.
test('resources do not swap nodes forever when capacity is short', () => {
  expect(changes(LOW_CAPACITY, plain)).toHaveLength(10);
  const warnings = new Set<string>();
  const stable = (input: ClusterInformation) => {
    const result = computeStableTransition(input);
    for (const each of result.warnings) warnings.add(each);
    return result;
  };
  expect(changes(LOW_CAPACITY, stable)).toHaveLength(1);
  expect([...warnings].join()).toMatch(
    /^Resources left in place .* conflict with each other or with node capacity: holdfast resource why [ab]$/,
  );
});

test('performs a move that the next transition would not undo', () => {
  const text = [...LOW_CAPACITY.slice(0, 3), 'property stonith-enabled=false'];
  const [start = ''] = changes(text, (input) => computeStableTransition(input));
  const [, , from = ''] = start.split(' ');
  const other = from === 'n1' ? 'n2' : 'n1';
  let round = 0;
  const banned = readConfiguration([...text, `location away a -inf: ${from}`].join('\n'));
  const compute = (input: ClusterInformation) =>
    computeStableTransition(round++ === 0 ? input : { ...input, configuration: banned });
  expect(changes(text, compute)).toEqual([start, `stop a ${from}, start a ${other}`]);
});

// Found with generated cluster 91003254.
test('does not restart a clone instance repeatedly under a different instance number', () => {
  const members = ['a', 'b', 'c'].map((id) => `primitive ${id} ocf:pacemaker:Dummy`);
  const text = [...members, 'group g a b c', 'clone gs g meta clone-max=2', 'property stonith-enabled=false'];
  const events = { nodesUp: ['n1', 'n2', 'n3'], operations: ['c_stop_0@n2=1'] };
  const asPacemaker = (input: ClusterInformation) => computeTransition(input, { pacemakerCompatible: true });
  expect(changes(text, asPacemaker, events).length).toBeGreaterThan(5);
  expect(changes(text, plain, events).length).toBeLessThan(4);
  expect(changes(text, (input) => computeStableTransition(input), events).length).toBeLessThan(4);
});
