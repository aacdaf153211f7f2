// @module-tag soak
// @module-tag exclusive

import { afterAll, describe, test } from 'vitest';
import { CONDITIONS, SUBJECTS, skipReason } from './conditions/table.ts';
import { Trial } from './conditions/trial.ts';
import { RunReport } from './random/run-report.ts';
import type { Clients, TestedCluster } from './random/tested-cluster.ts';

/** Few clients, because the conditions last, and do not depend on the moment at which they begin. */
const CLIENTS: Clients = { timeoutsMs: [5000], pauseMs: 100, isObserved: false };

// The daemons run the agents ocf:holdfast:postgres, ocf:holdfast:mariadb, ocf:holdfast:mysql and ocf:holdfast:mongodb.
for (const subject of SUBJECTS) {
  const { name } = subject.engine;
  const reason = skipReason(subject);
  if (reason) console.warn(`conditions of ${name}: skipped, ${reason}`);

  describe.skipIf(reason)(name, { concurrent: true }, () => {
    const report = new RunReport(name);
    let cluster: TestedCluster | undefined;
    const close = async () => {
      cluster?.stopClients();
      await cluster?.close();
      cluster = undefined;
    };
    afterAll(close);

    for (const [condition, cellOf] of CONDITIONS) {
      const cell = cellOf(subject);
      if (typeof cell === 'string') {
        report.log(`${condition} does not apply. ${cell}`);
        continue;
      }
      test(`keeps its contract with ${condition}`, { concurrent: false }, async ({ expect }) => {
        const log = (message: string) => report.log(`  ${message}`);
        const tested = cluster ?? subject.createCluster(CLIENTS);
        const run = async () => {
          if (!cluster) await tested.open({ stopTimeoutMs: 60_000 });
          const primary = await tested.awaitHealthy();
          report.log(`${condition} (primary ${primary.name}, logs in ${tested.cluster.directory})`);
          const replicas = tested.cluster.machines.filter((node) => node !== primary);
          return new Trial(tested, primary, replicas, log).run(cell, subject.tableFiles);
        };
        const violations = await run().catch((error) => [`the cluster is unfit for a trial: ${error}`]);
        report.log(
          `${condition}: ${violations.length === 0 ? 'passed' : `FAILED\n${violations.join('\n')}`}`,
        );
        cluster = tested;
        tested.cluster.keepsFiles ||= violations.length > 0;
        // The next condition must not inherit the damage.
        if (violations.length > 0) await close();
        expect(violations).toEqual([]);
      });
    }
  });
}
