import { parentPort } from 'node:worker_threads';
import { type ClusterShape, runSeed } from '@holdfast/simulator';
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
    shape: ClusterShape | undefined;
    traceLines: number;
  }) => {
    const { shape, operator, ...options } = task;
    const { seed, dlm, traceLines } = task;
    const design = shape === undefined ? {} : { design: { shape } };
    parentPort?.postMessage(
      operator ? operatorSeed(seed, { dlm, traceLines }) : runSeed({ ...options, ...design, computePolicy }),
    );
  },
);
