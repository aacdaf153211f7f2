import { describe, expect, it } from 'vitest';
import { compareAhead, compareCluster } from './compare-clusters.ts';
import { generateCluster } from './generate-cluster.ts';
import { judge } from './judge.ts';
import { hasCompiler, missingReference, ReferenceSimulator } from './reference-simulator.ts';

const missing = missingReference() ?? (hasCompiler() ? undefined : 'needs a C compiler');
const count = Number(process.env['HOLDFAST_FUZZ_COUNT'] ?? 100);
const first = Number(process.env['HOLDFAST_FUZZ_SEED'] ?? 1);
const AT_ONCE = 50;

describe('generated clusters', () => {
  it('are determined by their seed', () => {
    expect(generateCluster(7)).toEqual(generateCluster(7));
    expect(generateCluster(7)).not.toEqual(generateCluster(8));
  });

  it.skipIf(missing)(
    `get the same decisions as from Pacemaker's crm_simulate${missing ? \` (skipped: ${missing})` : ''}`,
    { timeout: 600_000 },
    () => {
      const reference = new ReferenceSimulator();
      const unexplained: number[] = [];
      let answered = 0;
      for (let from = first; from < first + count; from += AT_ONCE) {
        const seeds = Array.from({ length: Math.min(AT_ONCE, first + count - from) }, (_, at) => from + at);
        const clusters = seeds.map(generateCluster);
        for (const [at, known] of compareAhead(clusters, reference).entries()) {
          const cluster = clusters[at];
          if (known === 'refused' || cluster === undefined) continue;
          answered += 1;
          const found = known === 'alike' ? known : compareCluster(cluster, reference, [1, 2]);
          if (typeof found !== 'string' && judge(cluster, found).unexplained) unexplained.push(from + at);
        }
      }
      reference.dispose();
      expect(unexplained).toEqual([]);
      expect(answered).toBeGreaterThan(count / 2);
    },
  );
});
