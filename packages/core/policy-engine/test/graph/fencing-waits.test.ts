import type { GraphAction, Synapse } from '@holdfast/model';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FencingWaits } from '../../src/graph/fencing-waits.ts';

fc.configureGlobal({ seed: 20_261_226 });

const OPERATIONS = [
  'stop',
  'stop',
  'start',
  'start',
  'demote',
  'notify',
  'mark',
  'stonith',
  'unfence',
] as const;

/** Generates acyclic graphs: each action waits only for actions that precede it in the list. */
const graphs = fc
  .array(
    fc.record({ operation: fc.constantFrom(...OPERATIONS), before: fc.array(fc.nat(), { maxLength: 4 }) }),
    {
      minLength: 2,
      maxLength: 30,
      size: 'max',
    },
  )
  .map((all) =>
    all.map(({ operation, before }, id): Synapse => {
      const inputs = id === 0 ? [] : [...new Set(before.map((each) => each % id))];
      return { id, action: actionOf(id, operation), inputs };
    }),
  );

function actionOf(id: number, name: (typeof OPERATIONS)[number]): GraphAction {
  const isFencing = name === 'stonith' || name === 'unfence';
  return {
    id,
    kind: name === 'mark' ? 'pseudo' : isFencing ? 'cluster' : 'resource',
    operation: isFencing ? 'stonith' : name,
    operationKey: `${name}-${id}`,
    attributes: isFencing ? { CRM_meta_stonith_action: name === 'unfence' ? 'on' : 'off' } : {},
    downed: [],
  };
}

/** Returns the IDs of the actions that complete if those in `failing` fail. */
function completedActions(
  synapses: readonly Synapse[],
  failing: readonly number[] = [],
): ReadonlySet<number> {
  const done = new Set<number>();
  for (let before = -1; before !== done.size;) {
    before = done.size;
    for (const { action, inputs } of synapses)
      if (!failing.includes(action.id) && inputs.every((each) => done.has(each))) done.add(action.id);
  }
  return done;
}

/** Generates a graph and a variant in which a random set of deferrable stops and demotes waits for fencing. */
const deferredGraphs = fc
  .tuple(graphs, fc.array(fc.boolean(), { minLength: 30, maxLength: 30 }))
  .map(([graph, selected]) => {
    const waits = new FencingWaits(graph);
    const stops = graph.filter(
      ({ action: { id, operation } }) => /stop|demote/.test(operation) && !waits.has(id),
    );
    const idle = waits.canWait(new Set(stops.map(({ action }) => action.id).filter((id) => selected[id])));
    return { graph, idle, fencings: waits.fencings, held: waits.hold(idle) };
  });

test('deferring actions until after fencing never deadlocks the graph', async () => {
  await fc.assert(
    fc.property(deferredGraphs, ({ graph, held }) => {
      expect(completedActions(held).size).toBe(graph.length);
    }),
    { numRuns: 2000 },
  );
});

test('if fencing fails, deferred actions do not run and all other runnable actions do', async () => {
  await fc.assert(
    fc.property(deferredGraphs, fc.nat(), ({ graph, idle, fencings, held }, which) => {
      fc.pre(fencings.length > 0);
      const failing = [fencings[which % fencings.length] as number];
      const done = completedActions(held, failing);
      expect([...idle].filter((id) => done.has(id))).toEqual([]);
      const missing = [...completedActions(graph, failing)].filter((id) => !done.has(id) && !idle.has(id));
      const operations = missing.map((id) => graph[id]?.action.operation);
      expect(operations.filter((each) => each !== 'notify' && each !== 'mark')).toEqual([]);
    }),
    { numRuns: 2000 },
  );
});
