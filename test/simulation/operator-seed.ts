import { runOperatorSeed, type SeedResult } from '@holdfast/simulator';
import { refuseNeedlessRecovery } from '../../packages/daemon/src/lifecycle/recovery.ts';
import { computePolicy } from './compute-policy.ts';

/** Runs one seed of the operator mode with the policy engine and the guard of forced recovery that the daemon uses. */
export function operatorSeed(seed: number, traceLines = 0): SeedResult {
  return runOperatorSeed({
    seed,
    traceLines,
    computePolicy,
    guardRecovery: (host, value) => refuseNeedlessRecovery(host, host, { ok: true, value }),
  });
}
