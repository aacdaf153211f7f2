import type { Constraint, OperationRecord } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { cluster, primitive, stopped, up } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const BAN_FROM_N1: Constraint = {
  kind: 'location',
  id: 'away',
  resource: 'web',
  node: 'n1',
  score: '-INFINITY',
  rules: [],
  sets: [],
};

/** Returns the nodes where instances start when a constraint on the cloned primitive bans n1. */
function starts(
  histories: Record<string, readonly OperationRecord[]>,
  options = PACEMAKER,
): (string | undefined)[] {
  const input = cluster({
    nodes: [
      { name: 'n1', histories },
      { name: 'n2', histories },
    ],
    resources: [{ kind: 'clone', id: 'webs', meta: [], params: [], child: primitive('web') }],
    constraints: [BAN_FROM_N1],
  });
  return computeTransition(input, options).decisions.map(({ toNode }) => toNode);
}

describe('a constraint that names a cloned primitive', () => {
  test('applies to the clone once a history exists under that name', () => {
    expect(starts({ web: stopped('web') })).toEqual(['n2']);
  });

  test('is ignored in Pacemaker mode until a history exists', () => {
    expect(starts({})).toEqual(['n1', 'n2']);
  });

  test('applies to the clone even without a history by default', () => {
    expect(starts({}, HOLDFAST)).toEqual(['n2']);
  });

  test('in a set, anti-colocates the clone with itself and cancels its negative score only in Pacemaker mode', () => {
    const antiColocation: Constraint = {
      kind: 'colocation',
      id: 'apart',
      score: '-INFINITY',
      sets: [{ id: 's', members: ['web'], attributes: {} }],
    };
    const disliked: Constraint = { ...BAN_FROM_N1, resource: 'webs', score: '-30' };
    const input = cluster({
      nodes: [
        { name: 'n1', histories: up('web') },
        { name: 'n2', online: false },
      ],
      resources: [{ kind: 'clone', id: 'webs', meta: [], params: [], child: primitive('web') }],
      constraints: [antiColocation, disliked],
    });
    const score = (options = PACEMAKER) =>
      computeTransition(input, options).state.allResources.find(({ id }) => id === 'webs')?.allowed.scores[0];
    expect(score()).toBe(0);
    expect(score(HOLDFAST)).toBe(-30);
  });
});
