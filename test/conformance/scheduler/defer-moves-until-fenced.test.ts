// @module-tag system
// @module-tag recorded

import { parseCib } from '@holdfast/formats';
import type { ActionGraph } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { expect, it, vi } from 'vitest';
import { deferMovesUntilFenced } from '../../../packages/core/policy-engine/src/graph/defer-moves-until-fenced.ts';
import { CASE_DIRECTORIES, listCases, readInput } from './case-files.ts';

// The spy gives the test the graph as it was before the moves were held.
vi.mock('../../../packages/core/policy-engine/src/graph/defer-moves-until-fenced.ts', { spy: true });

const cases = CASE_DIRECTORIES.flatMap((directory) => listCases(directory) ?? []);

/** Returns the actions of a graph that complete, depending on whether fencing succeeds. */
function completedActions({ synapses }: ActionGraph, fencingWorks: boolean): readonly string[] {
  const open = new Set(synapses.filter(({ action }) => fencingWorks || action.operation !== 'stonith'));
  const done = new Map<number, string>();
  for (let before = -1; before !== done.size;) {
    before = done.size;
    for (const synapse of open) {
      if (!synapse.inputs.every((input) => done.has(input))) continue;
      const { id, kind, operation, operationKey, onNode } = synapse.action;
      done.set(id, `${kind} ${operation} ${operationKey} ${onNode}`);
      open.delete(synapse);
    }
  }
  return [...done.values()].sort();
}

it.skipIf(cases.length === 0)(
  'deferring moves never stalls a transition, and holds back only stops if fencing fails',
  () => {
    const deferred: string[] = [];
    for (const each of cases) {
      const { graph } = computeTransition(parseCib(readInput(each)), { scores: false });
      const [plain] = vi.mocked(deferMovesUntilFenced).mock.lastCall ?? expect.unreachable();
      vi.mocked(deferMovesUntilFenced).mockClear();
      if (!plain.synapses.some(({ action }) => action.operation === 'stonith')) continue;
      expect(completedActions(graph, true), each.name).toEqual(completedActions(plain, true));
      const done = new Set(completedActions(graph, false));
      deferred.push(...completedActions(plain, false).filter((action) => !done.has(action)));
    }
    expect(deferred.length).toBeGreaterThan(0);
    expect(deferred.filter((action) => !/^(pseudo|resource (stop|demote|notify)) /.test(action))).toEqual([]);
  },
);
