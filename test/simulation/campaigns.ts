import {
  drawFeatures,
  runOutages,
  runPlainFailures,
  runPreviews,
  runSeed,
  runSilences,
  type SeedResult,
} from '@holdfast/simulator';
import { computePreview } from '@holdfast/what-if';
import { computePolicy } from './compute-policy.ts';
import { operatorSeed } from './operator-seed.ts';
import { stackSeed } from './stack-seed.ts';

/** A campaign and a seed determine a run completely. The simulator's README describes each campaign. */
export const CAMPAIGNS = {
  faults: (seed, traceLines) => runSeed({ seed, traceLines, computePolicy, ...drawFeatures(seed) }),
  operator: (seed, traceLines) => operatorSeed(seed, { traceLines, dlm: seed % 7 === 0 }),
  failovers: (seed, traceLines) => runPlainFailures({ seed, traceLines, computePolicy }),
  silences: (seed, traceLines) => runSilences({ seed, traceLines, computePolicy }),
  outages: (seed, traceLines) => runOutages({ seed, traceLines, computePolicy }),
  stacks: stackSeed,
  previews: (seed, traceLines) => runPreviews({ seed, traceLines, computePolicy, computePreview }),
} satisfies Record<string, (seed: number, traceLines: number) => SeedResult>;

export type Campaign = keyof typeof CAMPAIGNS;
