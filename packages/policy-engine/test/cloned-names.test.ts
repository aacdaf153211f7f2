import type { Constraint, OperationRecord } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { HOLDFAST, PACEMAKER } from './planned.ts';
import { cluster, primitive, stopped, up } from './small-cluster.ts';

const AWAY: Constraint = {
  kind: 'location',
  id: 'away',
  resource: 'web',
  node: 'n1',
  score: '-INFINITY',
  rules: [],
  sets: [],
};

/** Nodes on which instances of a clone start, if a constraint by the name of what is inside bans n1. */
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
    constraints: [AWAY],
  });
  return computeTransition(input, options).decisions.map(({ toNode }) => toNode);
}

describe('the name of what is cloned in a constraint', () => {
  test('stands for the clone once there is a history under it', () => {
    expect(starts({ web: stopped('web') })).toEqual(['n2']);
  });

  test('means nothing before, in the plan of the reference', () => {
    expect(starts({})).toEqual(['n1', 'n2']);
  });

  test('stands for the clone from the beginning in a running cluster', () => {
    expect(starts({}, HOLDFAST)).toEqual(['n2']);
  });

  test('keeps the clone away from itself in a set, so that it takes to nodes it dislikes; not in a running cluster', () => {
    const apart: Constraint = {
      kind: 'colocation',
      id: 'apart',
      score: '-INFINITY',
      sets: [{ id: 's', members: ['web'], attributes: {} }],
    };
    const disliked: Constraint = { ...AWAY, resource: 'webs', score: '-30' };
    const input = cluster({
      nodes: [
        { name: 'n1', histories: up('web') },
        { name: 'n2', online: false },
      ],
      resources: [{ kind: 'clone', id: 'webs', meta: [], params: [], child: primitive('web') }],
      constraints: [apart, disliked],
    });
    const score = (options = PACEMAKER) =>
      computeTransition(input, options).state.allResources.find(({ id }) => id === 'webs')?.allowed.scores[0];
    expect(score()).toBe(0);
    expect(score(HOLDFAST)).toBe(-30);
  });
});
