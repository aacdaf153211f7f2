/**
 * Runs simulation seeds on several worker threads and prints their findings.
 *
 *   node --conditions=source test/simulation/run-seeds.ts [--seeds N] [--first SEED] [--minutes M] [--all]
 *     [--wide] [--by-hand] [--changing] [--hanging] [--aimed] [--dlm] [--tolerant] [--shape pair|witness|...]
 *     [--settings] [--available] [--trace LINES]
 *   node --conditions=source test/simulation/run-seeds.ts --operator [--seeds N] [--first SEED] [--dlm]
 *     [--tolerant] [--trace LINES]
 *   node --conditions=source test/simulation/run-seeds.ts --plain-failures|--silences|--outages [--seeds N]
 *     [--first SEED] [--trace LINES]
 *
 * Exits with 1 if a checker fired. A single seed (`--seeds 1 --first N --trace 400`) prints its trace.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { type ClusterShape, coverageReport, type RecoveryTime, type SeedResult } from '@holdfast/simulator';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '200' },
    first: { type: 'string', default: '1' },
    minutes: { type: 'string', default: '10' },
    all: { type: 'boolean', default: false },
    wide: { type: 'boolean', default: false },
    'by-hand': { type: 'boolean', default: false },
    changing: { type: 'boolean', default: false },
    hanging: { type: 'boolean', default: false },
    aimed: { type: 'boolean', default: false },
    dlm: { type: 'boolean', default: false },
    operator: { type: 'boolean', default: false },
    'plain-failures': { type: 'boolean', default: false },
    silences: { type: 'boolean', default: false },
    outages: { type: 'boolean', default: false },
    tolerant: { type: 'boolean', default: false },
    settings: { type: 'boolean', default: false },
    available: { type: 'boolean', default: false },
    shape: { type: 'string' },
    trace: { type: 'string', default: '0' },
    workers: { type: 'string', default: String(availableParallelism()) },
  },
});

const total = Number(values.seeds);
const first = Number(values.first);
const workerCount = Math.min(Number(values.workers), total);
const startedAt = performance.now();
const cpuBefore = process.cpuUsage();
let next = first;
let finished = 0;
const failed: SeedResult[] = [];
const coverage: (readonly string[])[] = [];
const recoveries: RecoveryTime[] = [];
const sums = { events: 0, computations: 0, elections: 0, fencings: 0, acknowledgedWrites: 0 };

function take(result: SeedResult): void {
  finished++;
  if (result.coverage) coverage.push(result.coverage);
  recoveries.push(...(result.recoveries ?? []));
  for (const key of Object.keys(sums) as (keyof typeof sums)[]) sums[key] += result[key];
  if (result.findings.length > 0) {
    failed.push(result);
    for (const line of result.trace) console.log(line);
    const finding = result.findings[0];
    console.log(
      `seed ${result.seed}: ${finding?.checker} at ${Math.round(finding?.atMs ?? 0)} ms: ${finding?.message}`,
    );
  } else if (total === 1) {
    for (const line of result.trace) console.log(line);
    console.log(JSON.stringify({ ...result, trace: undefined, coverage: undefined }));
  } else if (finished % 50 === 0) {
    console.log(`${finished} of ${total} seeds, ${failed.length} failed, ${rate()} seeds/s`);
  }
}

function rate(): string {
  return ((finished * 1000) / (performance.now() - startedAt)).toFixed(2);
}

/** Prints the worst recovery times for each detection timeout and role. */
function printWorstRecoveries(): void {
  const worst = new Map<string, { fenceMs: number; startMs: number }>();
  for (const { detectionMs, role, fenceMs, startMs } of recoveries) {
    const key = `detection timeout ${detectionMs} ms, ${role} lost`;
    const known = worst.get(key) ?? { fenceMs, startMs };
    worst.set(key, { fenceMs: Math.max(known.fenceMs, fenceMs), startMs: Math.max(known.startMs, startMs) });
  }
  for (const [key, { fenceMs, startMs }] of worst) {
    const times = `${Math.round(fenceMs)} ms to fencing, ${Math.round(startMs)} ms from there to the start`;
    console.log(`${key}: at worst ${times}`);
  }
}

function runWorker(): Promise<void> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL('./seed-worker.ts', import.meta.url), {
      execArgv: ['--conditions=source'],
      // A simulation lasts about a second, so with a large young generation the collector copies very little.
      resourceLimits: { maxYoungGenerationSizeMb: 192 },
    });
    const feed = () => {
      if (next >= first + total) {
        void worker.terminate().then(() => resolve());
        return;
      }
      worker.postMessage({
        seed: next++,
        minutes: Number(values.minutes),
        allFaults: values.all,
        wide: values.wide,
        byHand: values['by-hand'],
        changing: values.changing,
        hanging: values.hanging,
        aimed: values.aimed,
        dlm: values.dlm,
        operator: values.operator,
        plainFailures: values['plain-failures'],
        silences: values.silences,
        outages: values.outages,
        tolerant: values.tolerant,
        settings: values.settings,
        available: values.available,
        shape: values.shape as ClusterShape | undefined,
        traceLines: Number(values.trace),
      });
    };
    worker.on('message', (result: SeedResult) => {
      take(result);
      feed();
    });
    worker.on('error', reject);
    feed();
  });
}

await Promise.all(Array.from({ length: workerCount }, runWorker));
const seconds = (performance.now() - startedAt) / 1000;
const perCore = finished / seconds / workerCount;
// On a shared host, CPU time is more meaningful than wall-clock time.
const { user, system } = process.cpuUsage(cpuBefore);
const cpuSeconds = (user + system) / 1e6;
if (coverage.length > 1) {
  const { lines, holes } = coverageReport(coverage);
  console.log(`Number of seeds that exercised each pair ("-": impossible):${lines.join('\n')}`);
  console.log(
    `${holes.length} pairs were not exercised${holes.length > 0 && holes.length <= 20 ? `: ${holes.join(', ')}` : ''}`,
  );
}
printWorstRecoveries();
const content = values['plain-failures'] ? 'plain failures' : `${values.minutes} virtual minutes`;
const kind = values.operator
  ? 'with an operator'
  : `of ${(['silences', 'outages'] as const).find((mode) => values[mode]) ?? content}`;
console.log(
  `${finished} seeds ${kind} in ${seconds.toFixed(1)} s: ` +
    `${perCore.toFixed(2)} seeds/s per core (${(finished / cpuSeconds).toFixed(2)} per CPU second), ` +
    `${failed.length} failed`,
);
console.log(
  `${sums.events} events, ${sums.computations} computations, ${sums.elections} elections, ` +
    `${sums.fencings} fencings, ${sums.acknowledgedWrites} acknowledged writes`,
);
if (failed.length > 0) {
  console.log(`failed seeds: ${failed.map((result) => result.seed).join(' ')}`);
  process.exitCode = 1;
}
