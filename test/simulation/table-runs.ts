import type { Scenario } from '@holdfast/simulator';
import {
  ACTIVITY_CELLS,
  type ActivityCell,
  activityNameOf,
  activitySample,
} from '../recovery/activity/table.ts';
import { runCell, type Verdict } from '../recovery/cell-run.ts';
import { describePlan } from '../recovery/stacks/plan.ts';
import { runStack } from '../recovery/stacks/stack-run.ts';
import { planOf, STACK_CELLS, type StackCell, stackNameOf, stackSample } from '../recovery/stacks/table.ts';
import { CELLS, type Cell, coveringSample, nameOf } from '../recovery/table.ts';
import { ActivityRun } from './activity-run.ts';
import { SimulatedStackCluster } from './stack-cluster.ts';
import { SimulatedTableCluster } from './table-cluster.ts';

/** A cell of any part of the recovery table, ready to run in the simulator. */
export interface TableRun {
  readonly name: string;
  run(options: { seed: number; traceLines: number }): Promise<Verdict & { world: Scenario['world'] }>;
}

function ofCell(cell: Cell): TableRun {
  return {
    name: nameOf(cell),
    run: async (options) => {
      const cluster = new SimulatedTableCluster(cell, options);
      return { ...(await runCell(cell, cluster)), world: cluster.world };
    },
  };
}

function ofStackCell(cell: StackCell): TableRun {
  return {
    name: stackNameOf(cell),
    run: async (options) => {
      const plan = planOf(cell);
      const cluster = new SimulatedStackCluster(plan, options);
      const verdict = runStack(plan, cluster);
      cluster.note(describePlan(plan));
      return { ...verdict, world: cluster.world };
    },
  };
}

function ofActivityCell(cell: ActivityCell): TableRun {
  return {
    name: activityNameOf(cell),
    run: async (options) => {
      const run = new ActivityRun(cell, options);
      return { ...run.run(), world: run.world };
    },
  };
}

export const ALL_RUNS: readonly TableRun[] = [
  ...CELLS.map(ofCell),
  ...STACK_CELLS.map(ofStackCell),
  ...ACTIVITY_CELLS.map(ofActivityCell),
];

export function sampleRuns(): TableRun[] {
  return [
    ...coveringSample().map(ofCell),
    ...stackSample().map(ofStackCell),
    ...activitySample().map(ofActivityCell),
  ];
}
