import type { OperationRecord } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { cluster, operation, primitive, type SmallNode, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

/** Returns the actions for a resource whose `migrate_to` succeeded on n2 but whose `migrate_from` has not run on n1. */
function decided(
  multipleActive: string,
  options = PACEMAKER,
  others: SmallNode[] = [],
  preference = '100',
): string[] {
  const migrateTo = {
    ...operation('a', 'migrate_to', 2),
    migrateSource: 'n2',
    migrateTarget: 'n1',
    lastRcChange: 1001,
  };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: stopped('a') } },
      { name: 'n2', histories: { a: [migrateTo] } },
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

describe('a partial live migration', () => {
  test('counts as multiply active in Pacemaker mode', () => {
    expect(decided('block')).toEqual([]);
    expect(decided('stop_only')).toEqual(['a_stop_0 n1', 'a_stop_0 n2']);
  });

  test('is completed by default, regardless of multiple-active', () => {
    const asUsual = decided('stop_start', HOLDFAST);
    expect(asUsual).not.toEqual([]);
    expect(decided('block', HOLDFAST)).toEqual(asUsual);
    expect(decided('stop_only', HOLDFAST)).toEqual(asUsual);
  });

  test('is aborted if the resource is also active on a third node', () => {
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

  test('restarts on the source when aborted, unless another node has a higher score', () => {
    const third = [{ name: 'n3', histories: { a: started('a') } }];
    for (const options of [PACEMAKER, HOLDFAST]) {
      expect(decided('stop_start', options, third, '0')).toContain('a_start_0 n2');
      expect(decided('stop_start', options, third, '1')).toContain('a_start_0 n1');
    }
  });
});

test('on a tie, a resource also active on a third node starts on the source of its partial migration', () => {
  const migrateTo = { ...operation('a', 'migrate_to', 2), migrateSource: 'n2', migrateTarget: 'n3' };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: started('a') } },
      { name: 'n2', histories: { a: [migrateTo] } },
      { name: 'n3', histories: { a: stopped('a') } },
    ],
    resources: [primitive('a')],
  });
  const { synapses } = computeTransition(input).graph;
  const starts = synapses.filter(({ action }) => action.operation === 'start');
  expect(starts.map(({ action }) => action.onNode)).toEqual(['n2']);
});

test('a pending start on the migration target counts as newer than the migration, whatever its timestamp', () => {
  const startsAt = (lastRcChange: number): (string | undefined)[] => {
    const pending = { ...operation('a', 'start', -1, 193), opStatus: -1, lastRcChange, onNode: 'n1' };
    const endpoints = { migrateSource: 'n2', migrateTarget: 'n1' };
    const input = cluster({
      nodes: [
        { name: 'n1', histories: { a: [...stopped('a'), pending] } },
        {
          name: 'n2',
          histories: { a: [{ ...operation('a', 'migrate_to', 2), ...endpoints, onNode: 'n2' }] },
        },
      ],
      resources: [primitive('a')],
    });
    const { synapses } = computeTransition(input).graph;
    return synapses.flatMap(({ action }) => (action.operation === 'start' ? [action.onNode] : []));
  };
  expect(startsAt(1500)).toEqual(['n1']);
  expect(startsAt(500)).toEqual(['n1']);
});

/**
 * Returns the nodes that get a stop after `migrate_from` failed on n1 and a monitor found the resource stopped on the
 * source, n2.
 */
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

describe('a monitor result makes the stop on the source of a failed migration unnecessary', () => {
  test('if it is newer by timestamp, when the records are from different nodes', () => {
    expect(stoppedOn({ onNode: 'n1' }, { onNode: 'n2' })).toEqual(['n1']);
    expect(stoppedOn({ onNode: 'n1' }, { onNode: 'n2', lastRcChange: 500 })).toEqual(['n1', 'n2']);
    expect(stoppedOn({ onNode: 'n1' }, {})).toEqual(['n1']);
  });

  test('if it is newer by call ID, when the records name no node', () => {
    expect(stoppedOn({}, {})).toEqual(['n1', 'n2']);
    expect(stoppedOn({}, { callId: 5 })).toEqual(['n1']);
    // With equal IDs and no node, the two records cannot be distinguished.
    expect(stoppedOn({ id: 'a_last_0' }, { id: 'a_last_0', callId: 5 })).toEqual(['n1', 'n2']);
  });

  test('unless the migration is pending and has no call ID', () => {
    expect(stoppedOn({ onNode: 'n1', callId: -1 }, { onNode: 'n2' })).toEqual(['n1', 'n2']);
  });
});
