import type { UnitTrace } from './record.ts';
import { git, recordOf, stepsOf, type Workload } from './trace-tree.ts';
import { type UnreachedLine, unreachedLines } from './unreached-lines.ts';

export interface Comparison {
  /** The number of seeds, cells and scenarios that both trees have, and of their outputs. */
  readonly compared: { readonly units: number; readonly outputs: number };
  readonly differing: readonly string[];
  /** The units that only one tree has. What they reach counts, although nothing was compared. */
  readonly unpaired: readonly string[];
  /** The first output that differs in the shortest unit that differs. */
  readonly firstStep?: {
    readonly unit: string;
    readonly index: number;
    readonly before: string;
    readonly after: string;
  };
  readonly unreached: readonly UnreachedLine[];
}

/** Runs the workload on two of git's trees, and compares what their cores emit. */
export function compareTrees(oldTree: string, newTree: string, workload: Workload): Comparison {
  const [before, after] = [recordOf(oldTree, workload), recordOf(newTree, workload)];
  const [oldUnits, newUnits] = [byTitle(before.units), byTitle(after.units)];
  const pairs = [...newUnits].flatMap(([title, unit]) => {
    const old = oldUnits.get(title);
    return old ? { title, unit, old } : [];
  });
  const differing = pairs
    .filter(({ unit, old }) => unit.digest !== old.digest || unit.hasPassed !== old.hasPassed)
    .sort((a, b) => a.unit.outputs - b.unit.outputs);
  const diff = git([
    'diff',
    '--unified=0',
    '--find-renames',
    oldTree,
    newTree,
    '--',
    'packages/core/*/src/*',
  ]);
  const sideOf = (tree: string, { reached }: typeof before) => ({
    reached,
    read: (path: string) => git(['show', `${tree}:${path}`]),
  });
  const comparison = {
    compared: { units: pairs.length, outputs: pairs.reduce((sum, { unit }) => sum + unit.outputs, 0) },
    differing: differing.map(({ title }) => title),
    unpaired: [...oldUnits.keys(), ...newUnits.keys()].filter(
      (title) => oldUnits.has(title) !== newUnits.has(title),
    ),
    unreached: unreachedLines(diff, sideOf(oldTree, before), sideOf(newTree, after)),
  };
  const [first] = differing;
  if (!first) return comparison;
  const [oldSteps, newSteps] = [
    stepsOf(oldTree, workload, first.old),
    stepsOf(newTree, workload, first.unit),
  ];
  const index = newSteps.findIndex((step, at) => step !== oldSteps[at]);
  if (index < 0) return comparison;
  const firstStep = { unit: first.title, index, before: oldSteps[index] ?? '', after: newSteps[index] ?? '' };
  return { ...comparison, firstStep };
}

/** The directory is no part of a title, so that a test file can move with its code. */
function byTitle(units: readonly UnitTrace[]): Map<string, UnitTrace> {
  const titled = new Map<string, UnitTrace>();
  for (const unit of units.toSorted((a, b) => a.file.localeCompare(b.file))) {
    let title = `${unit.file.replace(/.*\//, '')}: ${unit.name}`;
    while (titled.has(title)) title += ' (again)';
    titled.set(title, unit);
  }
  return titled;
}
