/**
 * Counts the generated clusters that never converge, because each transition leads to another one.
 *   node --conditions=source test/conformance/scheduler/fuzz/measure-rest.ts [--seed FIRST] [--count N] [--reference]
 * Prints each such cluster with the decisions of its last transitions. `--reference` computes the transitions as
 * Pacemaker does.
 */
import { parseArgs } from 'node:util';
import type { ClusterInformation } from '@holdfast/model';
import type { ComputeOptions } from '@holdfast/policy-engine';
import { computeStableTransition } from '@holdfast/what-if';
import { endlessTransitions } from './endless-transitions.ts';
import { generateCluster } from './generate-cluster.ts';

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
  computeStableTransition(input, { ...options, scores: false, pacemakerCompatible: values.reference });
let nonConverging = 0;
for (let seed = first; seed < first + count; seed++) {
  const transitions = endlessTransitions(generateCluster(seed), compute);
  if (transitions === undefined) continue;
  nonConverging++;
  console.log(`--- seed ${seed}`);
  for (const transition of transitions) console.log(`  ${transition}`);
}
console.log(`${nonConverging} of ${count} clusters never come to rest`);
