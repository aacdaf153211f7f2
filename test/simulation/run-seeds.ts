/**
 * Runs the seeds of one campaign on several worker threads and prints their findings.
 *
 *   node --conditions=source test/simulation/run-seeds.ts CAMPAIGN [--seeds N] [--first SEED] [--trace LINES]
 *     [--workers N]
 *
 * Exits with 1 if a checker reports a finding. A single seed prints its trace.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { coverageReport, type RecoveryTime, type SeedResult } from '@holdfast/simulator';
import { beginRun } from '../../scripts/test-log.mjs';
import { CAMPAIGNS, type Campaign } from './campaigns.ts';
import type { SeedTask } from './seed-worker.ts';

const { values, positionals } = parseArgs({
  options: {
    seeds: { type: 'string', default: '200' },
    first: { type: 'string', default: '1' },
    trace: { type: 'string', default: '0' },
    workers: { type: 'string', default: String(availableParallelism()) },
  },
  allowPositionals: true,
});

if (positionals.length !== 1 || !Object.hasOwn(CAMPAIGNS, positionals[0] ?? '')) {
  console.error(`name one campaign: ${Object.keys(CAMPAIGNS).join(', ')}`);
  process.exit(2);
}
const campaign = positionals[0] as Campaign;
const total = Number(values.seeds);
const first = Number(values.first);
const workerCount = Math.min(Number(values.workers), total);
const log = beginRun();
const startedAt = performance.now();
const cpuBefore = process.cpuUsage();
let next = first;
let finished = 0;
const failed: SeedResult[] = [];
const coverage: (readonly string[])[] = [];
const recoveries: RecoveryTime[] = [];
const sums = { simulatedMs: 0, events: 0, computations: 0, elections: 0, fencings: 0, acknowledgedWrites: 0 };

function take(result: SeedResult): void {
  finished++;
  if (result.coverage) coverage.push(result.coverage);
  recoveries.push(...(result.recoveries ?? []));
  for (const key of Object.keys(sums) as (keyof typeof sums)[]) sums[key] += result[key];
  const [finding] = result.findings;
  if (finding) {
    failed.push(result);
    for (const line of result.trace) console.log(line);
    console.log(
      `seed ${result.seed}: ${finding.checker} at ${Math.round(finding.atMs)} ms: ${finding.message}`,
    );
    console.log(`  to replay it on this code: ${replayCommand(result.seed)}`);
  } else if (total === 1) {
    for (const line of result.trace) console.log(line);
    console.log(JSON.stringify({ ...result, trace: undefined, coverage: undefined }));
  } else if (finished % 50 === 0) {
    console.log(`${finished} of ${total} seeds, ${failed.length} failed, ${rate()} seeds/s`);
  }
}

function replayCommand(seed: number): string {
  const script = 'node_modules/.bin/node --conditions=source test/simulation/run-seeds.ts';
  return `${script} ${campaign} --first ${seed} --seeds 1 --trace 400`;
}

function rate(): string {
  return ((finished * 1000) / (performance.now() - startedAt)).toFixed(2);
}

/** Prints the worst recovery times for each detection timeout and role. */
function printWorstRecoveries(): void {
  const worst = new Map<string, { fenceMs: number; startMs: number }>();
  for (const { detectionMs, role, fenceMs, startMs } of recoveries) {
    const key = `detection timeout ${detectionMs} ms, ${role} lost`;
    const most = worst.get(key) ?? { fenceMs, startMs };
    worst.set(key, { fenceMs: Math.max(most.fenceMs, fenceMs), startMs: Math.max(most.startMs, startMs) });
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
      worker.postMessage({ campaign, seed: next++, traceLines: Number(values.trace) } satisfies SeedTask);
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
log({
  campaign,
  first,
  count: finished,
  failed: failed.map(({ seed }) => seed),
  simulatedMs: sums.simulatedMs,
});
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
console.log(
  `${finished} seeds of "${campaign}" in ${seconds.toFixed(1)} s: ` +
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
