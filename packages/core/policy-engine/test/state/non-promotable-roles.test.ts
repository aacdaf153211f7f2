import type { Clone } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { Role } from '../../src/state/role.ts';
import { attributes, cluster, primitive, started } from '../small-cluster.ts';

/**
 * Returns the nodes of `a` and `b` when `b` is colocated with `a` in `role` and has the opposite location preference.
 */
function placed(score: string, role: string): (string | undefined)[] {
  const location = { kind: 'location' as const, node: 'n2', sets: [], rules: [] };
  const { state } = computeTransition(
    cluster({
      nodes: [{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }],
      resources: [primitive('a'), primitive('b')],
      constraints: [
        { ...location, id: 'la', resource: 'a', score: '20' },
        { kind: 'colocation', id: 'c', resource: 'b', role, withResource: 'a', score, sets: [] },
        { ...location, id: 'lb', resource: 'b', score: score === 'INFINITY' ? '-5' : '5' },
      ],
    }),
  );
  return ['a', 'b'].map((id) => state.allResources.find((each) => each.id === id)?.assignedTo?.name);
}

test.each(['Unpromoted', 'Promoted', 'Stopped'])(
  'ignores a colocation of a non-promotable resource in role %s',
  (role) => {
    expect(placed('-INFINITY', role)).toEqual(['n2', 'n2']);
    expect(placed('INFINITY', role)).toEqual(['n2', 'n1']);
  },
);

test('applies an anti-colocation in role Started', () => {
  expect(placed('-INFINITY', 'Started')).toEqual(['n2', 'n1']);
});

test('a colocation with a role that the primary cannot have does not prevent promotion elsewhere', () => {
  const clone: Clone = {
    kind: 'clone',
    id: 'c',
    meta: attributes({ promotable: 'true' }),
    params: [],
    child: primitive('s'),
  };
  const promotedWith = (withRole: string) => {
    const { state } = computeTransition(
      cluster({
        nodes: [
          { name: 'n1', histories: { a: started('a'), s: started('s') } },
          { name: 'n2', attributes: { 'master-s': '9' }, histories: { s: started('s') } },
        ],
        resources: [clone, primitive('a')],
        constraints: [
          {
            kind: 'colocation',
            id: 'x',
            resource: 'c',
            role: 'Promoted',
            withResource: 'a',
            withRole,
            score: 'INFINITY',
            sets: [],
          },
        ],
      }),
    );
    return state.allResources.flatMap((each) =>
      each.isPrimitive && each.nextRole === Role.promoted ? [each.assignedTo?.name] : [],
    );
  };
  expect(promotedWith('Promoted')).toEqual(['n2']);
  expect(promotedWith('Started')).not.toEqual(['n2']);
});
