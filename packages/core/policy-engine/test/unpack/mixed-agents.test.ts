import type { Group } from '@holdfast/model';
import { expect, test } from 'vitest';
import { clone } from '../collective-resources.ts';
import { cluster, primitive, started, stopped } from '../small-cluster.ts';
import { PACEMAKER, scheduledActions } from '../transition-queries.ts';

test('a unique member of a mixed-agent clone keeps its ID on a node where another instance was probed', () => {
  const members = [primitive('a'), primitive('b', {}, { class: 'lsb' })];
  const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
  const found = { 'a:0': stopped('a:0') };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { ...found, 'b:0': started('b:0') } },
      { name: 'n2', histories: found },
    ],
    resources: [clone('c', pair, { 'globally-unique': 'true', 'clone-max': '2' })],
  });
  const second = scheduledActions(input, PACEMAKER).find(
    ({ operationKey }) => operationKey === 'a:1_start_0',
  );
  expect(second?.resource).toMatchObject({ id: 'a:1' });
});
