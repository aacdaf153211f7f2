import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { cluster, primitive, started, stopped } from '../small-cluster.ts';

// Found by simulation: Pacemaker's graph for this input has a cycle, so the group stayed down.
test('replaces a live migration that would wait for itself with a stop and a start', () => {
  const { decisions, graph } = computeTransition(
    cluster({
      nodes: [
        {
          name: 'n1',
          histories: { data: stopped('data'), address: started('address'), app: stopped('app') },
        },
        {
          name: 'n2',
          histories: { data: stopped('data'), address: stopped('address'), app: started('app') },
        },
      ],
      resources: [
        {
          kind: 'group',
          id: 'site',
          meta: [],
          params: [],
          members: [primitive('data'), primitive('address')],
        },
        primitive('app', { 'allow-migrate': 'true' }),
      ],
      constraints: [
        {
          kind: 'colocation',
          id: 'with',
          score: 'INFINITY',
          resource: 'app',
          withResource: 'site',
          sets: [],
        },
        { kind: 'order', id: 'after', first: 'site', then: 'app', orderKind: 'Mandatory', sets: [] },
      ],
    }),
  );
  expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual([
    'Start data',
    'Restart address',
    'Move app',
  ]);
  expect(countExecutable(graph.synapses)).toBe(graph.synapses.length);
});

/** Returns the number of actions that the leader can reach when it executes the graph. */
function countExecutable(synapses: ReturnType<typeof computeTransition>['graph']['synapses']): number {
  const done = new Set<number>();
  for (let before = -1; before !== done.size;) {
    before = done.size;
    for (const { action, inputs } of synapses) if (inputs.every((id) => done.has(id))) done.add(action.id);
  }
  return done.size;
}
