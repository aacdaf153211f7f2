import type { OperationRecord } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { HOLDFAST, PACEMAKER } from './planned.ts';
import { cluster, operation, primitive, type SmallNode, started, stopped } from './small-cluster.ts';

/** Decisions about a resource of which n2 has handed over to n1, which has not taken over yet. */
function decided(
  multipleActive: string,
  options = PACEMAKER,
  others: SmallNode[] = [],
  preference = '100',
): string[] {
  const handedOver = {
    ...operation('a', 'migrate_to', 2),
    migrateSource: 'n2',
    migrateTarget: 'n1',
    lastRcChange: 1001,
  };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: stopped('a') } },
      { name: 'n2', histories: { a: [handedOver] } },
      ...others,
    ],
    resources: [primitive('a', { 'allow-migrate': 'true', 'multiple-active': multipleActive })],
    constraints: [
      { kind: 'location', id: 'l', resource: 'a', node: 'n1', score: preference, sets: [], rules: [] },
    ],
  });
  const { synapses } = computeTransition(input, options).graph;
  return synapses.map(({ action }) => `${action.operationKey} ${action.onNode}`).sort();
}

describe('a live migration half done', () => {
  test('counts as active twice, as with the reference', () => {
    expect(decided('block')).toEqual([]);
    expect(decided('stop_only')).toEqual(['a_stop_0 n1', 'a_stop_0 n2']);
  });

  test('goes on in a running cluster', () => {
    const asUsual = decided('stop_start', HOLDFAST);
    expect(asUsual).not.toEqual([]);
    expect(decided('block', HOLDFAST)).toEqual(asUsual);
    expect(decided('stop_only', HOLDFAST)).toEqual(asUsual);
  });

  test('is given up if a third node has the resource, too', () => {
    const third = [{ name: 'n3', histories: { a: started('a') } }];
    expect(decided('stop_start').filter((key) => key.includes('migrate'))).toEqual(['a_migrate_from_0 n1']);
    for (const options of [PACEMAKER, HOLDFAST]) {
      const actions = decided('stop_start', options, third);
      expect(actions.filter((key) => key.includes('stop'))).toEqual([
        'a_stop_0 n1',
        'a_stop_0 n2',
        'a_stop_0 n3',
      ]);
      expect(actions.filter((key) => key.includes('migrate'))).toEqual([]);
    }
  });

  test('that was given up leaves the resource where it came from, unless another node is better', () => {
    const third = [{ name: 'n3', histories: { a: started('a') } }];
    for (const options of [PACEMAKER, HOLDFAST]) {
      expect(decided('stop_start', options, third, '0')).toContain('a_start_0 n2');
      expect(decided('stop_start', options, third, '1')).toContain('a_start_0 n1');
    }
  });
});

test('what is active on a third node goes to the source of a live migration half done, all else being equal', () => {
  const handedOver = { ...operation('a', 'migrate_to', 2), migrateSource: 'n2', migrateTarget: 'n3' };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: started('a') } },
      { name: 'n2', histories: { a: [handedOver] } },
      { name: 'n3', histories: { a: stopped('a') } },
    ],
    resources: [primitive('a')],
  });
  const { synapses } = computeTransition(input).graph;
  const starts = synapses.filter(({ action }) => action.operation === 'start');
  expect(starts.map(({ action }) => action.onNode)).toEqual(['n2']);
});

test('a start under way on the target of a live migration is newer than that, whenever it began', () => {
  const startsAt = (lastRcChange: number): (string | undefined)[] => {
    const pending = { ...operation('a', 'start', -1, 193), opStatus: -1, lastRcChange, onNode: 'n1' };
    const ends = { migrateSource: 'n2', migrateTarget: 'n1' };
    const input = cluster({
      nodes: [
        { name: 'n1', histories: { a: [...stopped('a'), pending] } },
        { name: 'n2', histories: { a: [{ ...operation('a', 'migrate_to', 2), ...ends, onNode: 'n2' }] } },
      ],
      resources: [primitive('a')],
    });
    const { synapses } = computeTransition(input).graph;
    return synapses.flatMap(({ action }) => (action.operation === 'start' ? [action.onNode] : []));
  };
  expect(startsAt(1500)).toEqual(['n1']);
  expect(startsAt(500)).toEqual(['n1']);
});

/** Where a resource is stopped that n1 failed to take over from n2, while n2 has a monitor that found it stopped. */
function stoppedOn(migration: Partial<OperationRecord>, monitor: Partial<OperationRecord>): string[] {
  const failed = {
    ...operation('a', 'migrate_from', 3, 1, 0),
    migrateSource: 'n2',
    migrateTarget: 'n1',
    ...migration,
  };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: [failed] } },
      {
        name: 'n2',
        histories: { a: [{ ...operation('a', 'monitor', 1, 7), lastRcChange: 1500, ...monitor }] },
      },
    ],
    resources: [primitive('a')],
  });
  const { synapses } = computeTransition(input).graph;
  return synapses
    .flatMap(({ action }) => (action.operation === 'stop' ? [String(action.onNode)] : []))
    .sort();
}

describe('a monitor tells that the source of a failed migration has nothing any more', () => {
  test('if it came later, by the time where each has counted its own calls', () => {
    expect(stoppedOn({ onNode: 'n1' }, { onNode: 'n2' })).toEqual(['n1']);
    expect(stoppedOn({ onNode: 'n1' }, { onNode: 'n2', lastRcChange: 500 })).toEqual(['n1', 'n2']);
    expect(stoppedOn({ onNode: 'n1' }, {})).toEqual(['n1']);
  });

  test('if it came later, by the call number where nobody is named', () => {
    expect(stoppedOn({}, {})).toEqual(['n1', 'n2']);
    expect(stoppedOn({}, { callId: 5 })).toEqual(['n1']);
    // Then nothing tells that these are two records.
    expect(stoppedOn({ id: 'a_last_0' }, { id: 'a_last_0', callId: 5 })).toEqual(['n1', 'n2']);
  });

  test('but not if the migration has no call number, as one under way', () => {
    expect(stoppedOn({ onNode: 'n1', callId: -1 }, { onNode: 'n2' })).toEqual(['n1', 'n2']);
  });
});
