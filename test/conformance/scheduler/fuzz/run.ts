/**
 * Compares Holdfast with the installed Pacemaker `crm_simulate` on generated clusters:
 *   node --conditions=source test/conformance/scheduler/fuzz/run.ts [--seed FIRST] [--count N] [--levels 123]
 *     [--limit N] [--whole] [--brief]     print each difference with the smallest cluster that reproduces it
 *     --again FILE                        run only the seeds listed in an earlier output
 *     --show SEED                         print the generated cluster
 *     --dense                             generate few features and many constraints in each cluster
 *     --cases                             mutate recorded cases instead; the first seeds are the unchanged cases
 * `--whole` skips shrinking and `--brief` omits the cluster. Finally prints the cluster count and the rate.
 */
import { readFileSync } from 'node:fs';
import type { ClusterInformation } from '@holdfast/model';
import { ALL_LEVELS, type Level } from '../levels.ts';
import { type Classification, classifyDifferences } from './classify-differences.ts';
import { compareBatch, compareCluster, documentOf } from './compare-clusters.ts';
import { generateCluster, generateDenseCluster } from './generate-cluster.ts';
import { hasCompiler, missingPacemaker, PacemakerSimulator } from './pacemaker-simulator.ts';
import { shrink } from './shrink.ts';
import { varyCase } from './vary-case.ts';

const args = process.argv.slice(2);

function option(name: string, fallback: string): string {
  const at = args.indexOf(name);
  return at < 0 ? fallback : (args[at + 1] ?? fallback);
}

const first = Number(option('--seed', '1'));
const count = Number(option('--count', '100'));
const levels: readonly Level[] = ALL_LEVELS.filter((level) =>
  option('--levels', '12').includes(String(level)),
);
const limit = Number(option('--limit', '10'));

/** Returns the cluster for a seed, either generated or mutated from a recorded case. */
function clusterOf(seed: number): ClusterInformation {
  if (args.includes('--cases')) return varyCase(seed).cluster;
  return args.includes('--dense') ? generateDenseCluster(seed) : generateCluster(seed);
}

if (args.includes('--show')) {
  console.log(documentOf(clusterOf(Number(option('--show', '1')))));
  process.exit(0);
}

/** Yields consecutive seeds or, with `--again`, the seeds that differed in an earlier output. */
function* seeds(): Generator<number> {
  if (!args.includes('--again')) {
    for (let seed = first; seed < first + count; seed++) yield seed;
    return;
  }
  for (const [, seed] of readFileSync(option('--again', ''), 'utf8').matchAll(/^--- seed (\d+)/gm))
    yield Number(seed);
}

const missing = missingPacemaker();
if (missing !== undefined) {
  console.error(`${missing}; see the README`);
  process.exit(69);
}
const pacemaker = new PacemakerSimulator();

/** Returns the unexplained facts at a level. Lower levels are also compared because they may explain them. */
function unexplainedAt(cluster: ClusterInformation, level: Level): Classification['unexplained'] {
  const upToThere = levels.filter((each) => each <= level);
  const found = compareCluster(cluster, pacemaker, upToThere);
  const unexplained = found === 'refused' ? undefined : classifyDifferences(cluster, found).unexplained;
  return unexplained?.level === level ? unexplained : undefined;
}

const AS_RECORDED = 'the recorded case itself has another answer than that of 3.0.0';

/**
 * Returns whether the unmutated case also differs. Its recorded result, which Holdfast matches, is then newer than
 * Pacemaker 3.0.0.
 */
function differsAsRecorded(seed: number): boolean {
  const { recorded, varies } = varyCase(seed);
  if (!varies) return false;
  const found = compareCluster(recorded, pacemaker, levels);
  return found === 'refused' || classifyDifferences(recorded, found).unexplained !== undefined;
}

/** The batch size for the quick comparison, which needs a C compiler. Most clusters show no difference. */
const BATCH_SIZE = levels.every((level) => level <= 3) && hasCompiler() ? 50 : 1;

/** Yields each seed with its cluster and the result of the quick batch comparison. */
function* clusters(): Generator<{ seed: number; cluster: ClusterInformation; known: string }> {
  const all = [...seeds()];
  for (let from = 0; from < all.length; from += BATCH_SIZE) {
    const some = all.slice(from, from + BATCH_SIZE).map((seed) => ({ seed, cluster: clusterOf(seed) }));
    const made = some.map(({ cluster }) => cluster);
    const known = BATCH_SIZE === 1 ? [] : compareBatch(made, pacemaker, levels);
    for (const [index, each] of some.entries()) yield { ...each, known: known[index] ?? 'differs' };
  }
}

/** Returns for each cluster whether the quick comparison leaves a difference possible. */
function mayDiffer(some: readonly ClusterInformation[]): boolean[] {
  if (BATCH_SIZE === 1) return some.map(() => true);
  return compareBatch(some, pacemaker, levels).map((known) => known === 'differs');
}

const startedMs = performance.now();
let differing = 0;
let refused = 0;
const explained = new Map<string, number>();
let done = 0;
for (const { seed, cluster, known } of clusters()) {
  if (differing >= limit) break;
  done += 1;
  if (known === 'alike') continue;
  const found = known === 'refused' ? known : compareCluster(cluster, pacemaker, levels);
  if (found === 'refused') {
    refused += 1;
    continue;
  }
  const { unexplained, reasons } = classifyDifferences(cluster, found);
  for (const reason of reasons) explained.set(reason, (explained.get(reason) ?? 0) + 1);
  if (unexplained === undefined) continue;
  if (args.includes('--cases') && differsAsRecorded(seed)) {
    explained.set(AS_RECORDED, (explained.get(AS_RECORDED) ?? 0) + 1);
    continue;
  }
  differing += 1;
  const small = args.includes('--whole')
    ? cluster
    : shrink(cluster, (smaller) => unexplainedAt(smaller, unexplained.level) !== undefined, mayDiffer);
  const shown = unexplainedAt(small, unexplained.level) ?? unexplained;
  console.log(
    `--- seed ${seed}, level ${shown.level}${args.includes('--cases') ? `, case ${varyCase(seed).name}` : ''}`,
  );
  for (const line of shown.left.missing) console.log(`- ${line}`);
  for (const line of shown.left.extra) console.log(`+ ${line}`);
  if (!args.includes('--brief')) console.log(documentOf(small));
}
pacemaker.dispose();
const seconds = (performance.now() - startedMs) / 1000;
console.log(
  `${done} clusters in ${seconds.toFixed(0)} s (${(done / seconds).toFixed(1)} a second): ` +
    `${differing} differ without a known reason, ${refused} the reference gives no answer for`,
);
for (const [reason, times] of explained) console.log(`${times}: ${reason}`);
