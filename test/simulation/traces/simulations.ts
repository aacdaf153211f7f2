// The seeds and the table cells of the workload. Their findings do not matter here: both commits must only agree.
import { test } from 'vitest';
import { CAMPAIGNS } from '../campaigns.ts';
import { ALL_RUNS, sampleRuns } from '../table-runs.ts';

const { HOLDFAST_TRACE_SEEDS: seeds, HOLDFAST_TRACE_TABLE: table } = process.env;

for (const [campaign, run] of Object.entries(CAMPAIGNS))
  for (let seed = 1; seed <= Number(seeds); seed++) test(`seed ${campaign}:${seed}`, () => void run(seed, 0));

for (const cell of table === 'whole' ? ALL_RUNS : sampleRuns())
  test(`cell ${cell.name}`, async () => void (await cell.run({ seed: 1, traceLines: 0 })));
