import { parseCib } from '@holdfast/formats';
import type { ActionGraph } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { expect, it, vi } from 'vitest';
import { holdMoves } from '../../../packages/policy-engine/src/graph/held-moves.ts';
import { CASE_FOLDERS, listCases, readInput } from './case-files.ts';

// The spy gives the test the graph as it was before the moves were held.
vi.mock('../../../packages/policy-engine/src/graph/held-moves.ts', { spy: true });

const cases = CASE_FOLDERS.flatMap((folder) => listCases(folder) ?? []);

/** Returns the actions of a graph that complete, depending on whether fencing succeeds. */
function doneOf({ synapses }: ActionGraph, fencingWorks: boolean): readonly string[] {
  const open = new Set(synapses.filter(({ action }) => fencingWorks || action.operation !== 'stonith'));
  const done = new Map<number, string>();
  for (let before = -1; before !== done.size; ) {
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
  { timeout: 300_000 },
  () => {
    const held: string[] = [];
    for (const each of cases) {
      const { graph } = computeTransition(parseCib(readInput(each)), { scores: false });
      const [plain] = vi.mocked(holdMoves).mock.lastCall ?? expect.unreachable();
      vi.mocked(holdMoves).mockClear();
      if (!plain.synapses.some(({ action }) => action.operation === 'stonith')) continue;
      expect(doneOf(graph, true), each.name).toEqual(doneOf(plain, true));
      const done = new Set(doneOf(graph, false));
      held.push(...doneOf(plain, false).filter((action) => !done.has(action)));
    }
    expect(held.length).toBeGreaterThan(0);
    expect(held.filter((action) => !/^(pseudo|resource (stop|demote|notify)) /.test(action))).toEqual([]);
  },
);
