import { parentPort } from 'node:worker_threads';
import { type ClusterShape, runOutages, runPlainFailures, runSeed, runSilences } from '@holdfast/simulator';
import { computePolicy } from './compute-policy.ts';
import { operatorSeed } from './operator-seed.ts';

parentPort?.on(
  'message',
  (task: {
    seed: number;
    minutes: number;
    allFaults: boolean;
    wide: boolean;
    byHand: boolean;
    changing: boolean;
    hanging: boolean;
    aimed: boolean;
    dlm: boolean;
    operator: boolean;
    plainFailures: boolean;
    silences: boolean;
    outages: boolean;
    tolerant: boolean;
    settings: boolean;
    available: boolean;
    shape: ClusterShape | undefined;
    traceLines: number;
  }) => {
    const { shape, operator, plainFailures, silences, outages, ...options } = task;
    const { seed, dlm, tolerant, traceLines } = task;
    const design = shape === undefined ? {} : { design: { shape } };
    if (plainFailures) parentPort?.postMessage(runPlainFailures({ seed, traceLines, computePolicy }));
    else if (silences) parentPort?.postMessage(runSilences({ seed, traceLines, computePolicy }));
    else if (outages) parentPort?.postMessage(runOutages({ seed, traceLines, computePolicy }));
    else if (operator) parentPort?.postMessage(operatorSeed(seed, { dlm, tolerant, traceLines }));
    else parentPort?.postMessage(runSeed({ ...options, ...design, computePolicy }));
  },
);
