/**
 * Counts the generated clusters that never converge, because each transition leads to another one.
 *   node --conditions=source test/conformance/scheduler/fuzz/measure-rest.ts [--seed FIRST] [--count N] [--reference]
 * Prints each such cluster with the decisions of its last transitions. `--reference` computes the transitions as
 * Pacemaker does.
 */
import { parseArgs } from 'node:util';
import type { ClusterInformation } from '@holdfast/model';
import type { ComputeOptions } from '@holdfast/policy-engine';
import { computeLasting } from '@holdfast/simulate';
import { generateCluster } from './generate-cluster.ts';
import { plansWithoutEnd } from './plans-without-end.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '1000' },
    reference: { type: 'boolean', default: false },
  },
});

const first = Number(values.seed);
const count = Number(values.count);
const compute = (input: ClusterInformation, options: ComputeOptions) =>
  computeLasting(input, { ...options, scores: false, pacemakerCompatible: values.reference });
let restless = 0;
for (let seed = first; seed < first + count; seed++) {
  const plans = plansWithoutEnd(generateCluster(seed), compute);
  if (plans === undefined) continue;
  restless++;
  console.log(`--- seed ${seed}`);
  for (const plan of plans) console.log(`  ${plan}`);
}
console.log(`${restless} of ${count} clusters never come to rest`);
