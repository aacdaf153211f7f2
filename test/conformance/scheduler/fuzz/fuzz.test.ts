// @module-tag system
// @module-tag scalable

import { describe, expect, it } from 'vitest';
import { scaled } from '../../../harness/timing.ts';
import { classifyDifferences } from './classify-differences.ts';
import { compareBatch, compareCluster } from './compare-clusters.ts';
import { generateCluster } from './generate-cluster.ts';
import { hasCompiler, missingPacemaker, PacemakerSimulator } from './pacemaker-simulator.ts';

const missing = missingPacemaker() ?? (hasCompiler() ? undefined : 'needs a C compiler');
const count = Number(process.env['HOLDFAST_FUZZ_COUNT'] ?? 100);
const first = Number(process.env['HOLDFAST_FUZZ_SEED'] ?? 1);
const BATCH_SIZE = 50;

describe('generated clusters', () => {
  it('are determined by their seed', () => {
    expect(generateCluster(7)).toEqual(generateCluster(7));
    expect(generateCluster(7)).not.toEqual(generateCluster(8));
  });

  it.skipIf(missing)(
    `get the same decisions as from Pacemaker's crm_simulate${missing ? ` (skipped: ${missing})` : ''}`,
    { timeout: scaled(600_000) },
    () => {
      const reference = new PacemakerSimulator();
      const unexplained: number[] = [];
      let answered = 0;
      for (let from = first; from < first + count; from += BATCH_SIZE) {
        const seeds = Array.from(
          { length: Math.min(BATCH_SIZE, first + count - from) },
          (_, at) => from + at,
        );
        const clusters = seeds.map(generateCluster);
        for (const [at, known] of compareBatch(clusters, reference).entries()) {
          const cluster = clusters[at];
          if (known === 'refused' || cluster === undefined) continue;
          answered += 1;
          const found = known === 'alike' ? known : compareCluster(cluster, reference, [1, 2]);
          if (typeof found !== 'string' && classifyDifferences(cluster, found).unexplained)
            unexplained.push(from + at);
        }
      }
      reference.dispose();
      expect(unexplained).toEqual([]);
      expect(answered).toBeGreaterThan(count / 2);
    },
  );
});
