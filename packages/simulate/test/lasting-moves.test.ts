import { readConfiguration } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { computeTransition, type PolicyResult } from '@holdfast/policy-engine';
import { expect, test } from 'vitest';
import { computeLasting, type InjectedEvents, injectEvents, playGraph } from '../src/index.ts';

const NOW = 1_800_000_000;

/** Starts and stops of ten plans in a row, one line each; plans without any are left out. */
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
  for (let plan = 0; plan < 10; plan++) {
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

/** Two that like to be together, and no node with room for both. */
const SHORT = [
  'node n1 utilization cpu=5',
  'node n2 utilization cpu=4',
  service('a', 'INFINITY'),
  service('b', '200'),
  'colocation near 500: a b',
  'property stonith-enabled=false placement-strategy=balanced',
];

const plain = (input: ClusterInformation) => computeTransition(input);

// Generated cluster 91017096: each of the two was placed on the other's node, with every plan.
test('services do not change places for ever where capacity is short', () => {
  expect(changes(SHORT, plain)).toHaveLength(10);
  const warnings = new Set<string>();
  const lasting = (input: ClusterInformation) => {
    const result = computeLasting(input);
    for (const each of result.warnings) warnings.add(each);
    return result;
  };
  expect(changes(SHORT, lasting)).toHaveLength(1);
  expect([...warnings].join()).toMatch(
    /^Left where they are, .* contradict each other: holdfast resource why [ab]$/,
  );
});

test('a move that lasts is made', () => {
  const text = [...SHORT.slice(0, 3), 'property stonith-enabled=false'];
  const [start = ''] = changes(text, (input) => computeLasting(input));
  const [, , from = ''] = start.split(' ');
  const other = from === 'n1' ? 'n2' : 'n1';
  let plan = 0;
  const banned = readConfiguration([...text, `location away a -inf: ${from}`].join('\n'));
  const compute = (input: ClusterInformation) =>
    computeLasting(plan++ === 0 ? input : { ...input, configuration: banned });
  expect(changes(text, compute)).toEqual([start, `stop a ${from}, start a ${other}`]);
});

// Generated cluster 91003254.
test('an instance does not start again and again under another number', () => {
  const members = ['a', 'b', 'c'].map((id) => `primitive ${id} ocf:pacemaker:Dummy`);
  const text = [...members, 'group g a b c', 'clone gs g meta clone-max=2', 'property stonith-enabled=false'];
  const events = { nodesUp: ['n1', 'n2', 'n3'], operations: ['c_stop_0@n2=1'] };
  expect(changes(text, plain, events).length).toBeGreaterThan(5);
  expect(changes(text, (input) => computeLasting(input), events).length).toBeLessThan(4);
});
