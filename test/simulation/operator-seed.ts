import { isTicketReleased } from '@holdfast/admin';
import { type OperatorSeedOptions, runOperatorSeed, type SeedResult } from '@holdfast/simulator';
import { refuseNeedlessRecovery } from '../../packages/programs/daemon/src/lifecycle/recovery.ts';
import { computePolicy } from './compute-policy.ts';

/** Runs one seed of the operator mode with the daemon's policy engine and its guard against forced recovery. */
export function operatorSeed(
  seed: number,
  options: Pick<OperatorSeedOptions, 'conditions' | 'dlm' | 'traceLines'> = {},
): SeedResult {
  return runOperatorSeed({
    seed,
    ...options,
    computePolicy,
    verdicts: {
      isTicketReleased,
      hasClusterStopped: ({ event, fields }) =>
        event === 'cluster-stopped' && String(fields.unconfirmed) === '',
    },
    guardRecovery: (host, value) => refuseNeedlessRecovery(host, host, { ok: true, value }),
  });
}
