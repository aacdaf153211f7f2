/**
 * Measures how broad the accepted differences are. In each cluster on which Holdfast and Pacemaker agree, it pretends
 * that Holdfast omitted one decision. That is always a bug, so an accepted difference that explains it would hide real
 * bugs.
 *   node --conditions=source test/conformance/scheduler/fuzz/measure-reasons.ts [--seed FIRST] [--count N]
 */

import { classifyDifferences } from './classify-differences.ts';
import { compareCluster } from './compare-clusters.ts';
import { generateCluster } from './generate-cluster.ts';
import { PacemakerSimulator } from './pacemaker-simulator.ts';
import { RandomChoices } from './random.ts';

const args = process.argv.slice(2);

function option(name: string, fallback: number): number {
  const at = args.indexOf(name);
  return at < 0 ? fallback : Number(args[at + 1]);
}

const first = option('--seed', 1);
const count = option('--count', 500);
const pacemaker = new PacemakerSimulator();
const hidden = new Map<string, number>();
let made = 0;
for (let seed = first; seed < first + count; seed++) {
  const cluster = generateCluster(seed);
  const found = compareCluster(cluster, pacemaker, [1], { alsoEqual: true });
  const [comparison] = found === 'refused' ? [] : found;
  // Clusters that already differ are skipped, because the injected fault could be a valid consequence.
  if (
    comparison === undefined ||
    comparison.difference.missing.length + comparison.difference.extra.length > 0
  )
    continue;
  if (comparison.expected.length === 0) continue;
  const fault = new RandomChoices(seed).pick(comparison.expected);
  const { unexplained, reasons } = classifyDifferences(cluster, [
    { ...comparison, difference: { missing: [fault], extra: [] } },
  ]);
  made += 1;
  if (unexplained !== undefined) continue;
  const [reason = ''] = reasons;
  hidden.set(reason, (hidden.get(reason) ?? 0) + 1);
}
pacemaker.dispose();
console.log(`${made} clusters with one decision left out; it goes unnoticed in`);
for (const [reason, times] of [...hidden].sort(([, a], [, b]) => b - a)) console.log(`${times}: ${reason}`);
