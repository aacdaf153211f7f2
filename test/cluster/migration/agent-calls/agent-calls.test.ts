// @module-tag soak
// @module-tag slow
// Gives Holdfast and Pacemaker the same configurations and events, and compares the calls that their agents receive.

import { afterAll, describe, expect, test } from 'vitest';
import { productSkipReason } from '../../../harness/products/products.ts';
import { checkCalls, compareEnvironments, compareRoutines } from './compare-calls.ts';
import { FAILURE_SCENARIOS } from './failure-scenarios.ts';
import type { Call } from './recorded-calls.ts';
import { RecordedCluster } from './recorded-cluster.ts';
import { ROLE_SCENARIOS } from './role-scenarios.ts';
import type { Scenario } from './scenario.ts';
import { SETTING_SCENARIOS } from './setting-scenarios.ts';

const SCENARIOS = [...SETTING_SCENARIOS, ...FAILURE_SCENARIOS, ...ROLE_SCENARIOS];

const reason = productSkipReason('pacemaker');
if (reason) console.warn(`the comparison of agent calls is skipped: ${reason}`);

describe.skipIf(reason)('agents receive the same calls from Holdfast and Pacemaker', () => {
  let clusters: RecordedCluster[] = [];

  async function close(): Promise<void> {
    await Promise.all(clusters.splice(0).map((cluster) => cluster.close()));
  }

  /** Returns the differences. Scenarios share the clusters, because forming them takes longer than most scenarios. */
  async function run({ steps, nodes }: Scenario): Promise<string[]> {
    if (nodes !== undefined) await close();
    if (clusters.length === 0) {
      clusters = (['holdfast', 'pacemaker'] as const).map(
        (product) => new RecordedCluster(product, nodes ?? 3),
      );
      await Promise.all(clusters.map((cluster) => cluster.open()));
    }
    const problems: string[] = [];
    const all: [Call[], Call[]] = [[], []];
    for (const [at, step] of steps.entries()) {
      const [ours = [], theirs = []] = await Promise.all(
        clusters.map(async (cluster) => {
          const outcome = await cluster.perform(step);
          const found = checkCalls(step, cluster.expectedIn(step), outcome);
          problems.push(...found.map((problem) => `step ${at + 1}, ${cluster.product}: ${problem}`));
          return outcome.calls;
        }),
      );
      const actions = (calls: readonly Call[]) => calls.filter(({ isRoutine }) => !isRoutine);
      if (step.holdfast) continue;
      problems.push(...compareEnvironments(actions(ours), actions(theirs)));
      all[0].push(...ours.filter(({ isRoutine }) => isRoutine));
      all[1].push(...theirs.filter(({ isRoutine }) => isRoutine));
    }
    return [...problems, ...compareRoutines(...all), ...compareEnvironments(...all)];
  }

  afterAll(close);

  for (const scenario of SCENARIOS)
    test(scenario.name, async () => {
      let isReusable = false;
      try {
        const problems = await run(scenario);
        if (!scenario.leavesDamage)
          await Promise.all(clusters.map((cluster) => cluster.perform({ configure: '', calls: [] })));
        isReusable = !scenario.leavesDamage;
        expect(problems).toEqual([]);
      } finally {
        if (!isReusable) await close();
      }
    });
});
