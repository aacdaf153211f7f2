import type { Clone, Constraint, Group } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { type ComputeOptions, computeTransition } from '../../src/index.ts';
import { colocation, location } from '../constraints.ts';
import { attributes, cluster, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const row: Group = {
  kind: 'group',
  id: 'row',
  meta: attributes({ collocated: 'false' }),
  params: [],
  members: [primitive('m1'), primitive('m2'), primitive('m3')],
};

function compute(constraints: readonly Constraint[]) {
  const nodes = [{ name: 'ash' }, { name: 'birch' }, { name: 'cedar' }];
  const { state, warnings } = computeTransition(
    cluster({ nodes, resources: [row, primitive('x')], constraints }),
  );
  const found = (id: string) => state.allResources.find((each) => each.id === id);
  const at = (...ids: string[]) => ids.map((id) => found(id)?.assignedTo?.name);
  const scores = (id: string) => state.nodes.map(({ index }) => found(id)?.allowed.score(index));
  return { at, scores, warnings };
}

describe('a group with collocated=false', () => {
  test('applies its location constraints to every member', () => {
    expect(compute([location('row', 'birch', '-INFINITY')]).at('m1', 'm2', 'm3')).toEqual([
      'ash',
      'cedar',
      'ash',
    ]);
    expect(compute([location('row', 'birch', '100')]).at('m1', 'm2', 'm3')).toEqual([
      'birch',
      'birch',
      'birch',
    ]);
  });

  test('attracts an optional dependent to each member, and ignores a mandatory colocation', () => {
    const apart = [location('m2', 'birch', '100'), location('m3', 'birch', '100')];
    expect(compute([...apart, colocation('x', 'row', '50')]).scores('x')).toEqual([50, 100, 0]);
    const { scores, warnings } = compute([...apart, colocation('x', 'row', 'INFINITY', { id: 'c' })]);
    expect(scores('x')).toEqual([0, 0, 0]);
    expect(warnings).toEqual([expect.stringMatching(/'c' because the members of 'row'/)]);
  });

  test('does not apply the colocation of one member to the others', () => {
    const there = location('x', 'birch', '100');
    expect(compute([there, colocation('m2', 'x', 'INFINITY')]).at('m1', 'm2', 'm3')).toEqual([
      'ash',
      'birch',
      'cedar',
    ]);
    expect(compute([there, colocation('x', 'm2', 'INFINITY')]).at('m1', 'm2', 'm3')).toEqual([
      'ash',
      'birch',
      'cedar',
    ]);
  });

  test('does not count towards clone-max, so a surplus unmanaged instance keeps running', () => {
    const nodes = ['ash', 'birch'].map((name) => ({ name, histories: { m1: started('m1') } }));
    const instances = (collocated: string): Clone => {
      const child: Group = { ...row, members: [primitive('m1')], meta: attributes({ collocated }) };
      return { kind: 'clone', id: 'c', meta: attributes({ 'clone-max': '1' }), params: [], child };
    };
    // With fencing enabled and no fence device, all resources are unmanaged.
    const options = { 'fencing-enabled': 'true' };
    const decide = (collocated: string) =>
      computeTransition(cluster({ nodes, resources: [instances(collocated)], options }), PACEMAKER).decisions;
    expect(decide('false')).toEqual([]);
    expect(decide('true')).toEqual([expect.objectContaining({ verb: 'Stop', subject: 'm1:1' })]);
  });

  test('starts a second instance on the remaining node only in Pacemaker mode', () => {
    const clone: Clone = {
      kind: 'clone',
      id: 'c',
      meta: [],
      params: [],
      child: { ...row, members: [primitive('m1'), primitive('m2')] },
    };
    const running = { m1: started('m1'), m2: started('m2') };
    const nodes = [
      { name: 'ash', histories: running },
      { name: 'birch', attributes: { standby: 'true' }, histories: { m1: stopped('m1'), m2: stopped('m2') } },
    ];
    const decided = (options: ComputeOptions): string[] =>
      computeTransition(cluster({ nodes, resources: [clone] }), options).decisions.map(
        ({ subject }) => subject,
      );
    expect(decided(PACEMAKER)).toEqual(['m1:1', 'm2:1']);
    expect(decided(HOLDFAST)).toEqual([]);
  });

  test('has no node as a clone instance, as seen by a colocated resource', () => {
    const clone: Clone = {
      kind: 'clone',
      id: 'c',
      meta: [],
      params: [],
      child: { ...row, members: row.members.slice(1) },
    };
    const place = (constraints: readonly Constraint[]) => {
      const nodes = [{ name: 'ash' }, { name: 'birch' }];
      const resources = [clone, primitive('x')];
      const input = cluster({
        nodes,
        resources,
        constraints: [colocation('x', 'c', 'INFINITY'), ...constraints],
      });
      return computeTransition(input, PACEMAKER).state.allResources.find(({ id }) => id === 'x')?.assignedTo
        ?.name;
    };
    expect(place([])).toBeUndefined();
    expect(place([location('c', 'ash', '-INFINITY')])).toBe('birch');
  });
});
