import { DEFAULT_TIMING } from '@holdfast/protocol';
import { MEAN_COMPUTATION_MS } from '../world/node-effects.ts';
import { EXPONENTIAL_LIMIT } from '../world/random.ts';
import type { World } from '../world/world.ts';

/** The two parts of a recovery that the cluster controls, in milliseconds. Infinity: the part never ended. */
export interface RecoveryPhases {
  /** From the failure until the fence device is called. */
  readonly fenceMs: number;
  /** From the device's response until the start of the failed node's service begins on another node. */
  readonly startMs: number;
}

/** The measured recovery from one plain failure. */
export interface RecoveryTime extends RecoveryPhases {
  /** The role of the failed node. */
  readonly role: 'leader' | 'follower';
  readonly detectionMs: number;
}

/**
 * Returns the longest recovery from a plain failure that L9 allows. With T the detection timeout, R the longest commit
 * round (two messages and a synced write) and C the longest computation of a transition:
 *
 *     fencing of a follower   T + 2 R + 2 C           the `lost` entry, and the command to fence
 *     fencing of the leader   T + 5 R + 2 C + T / 4   also the pre-vote, the vote and the new leader's first entry
 *     start                   4 R + 2 C               the confirmation, a voter's removal, the grant, and the command
 *
 * A transition may be discarded and computed again, hence 2 C. T / 4 covers a candidate that must wait for its turn.
 * A failure is detected no sooner than about T minus one heartbeat interval after it, and every margin is less than
 * that, so one further detection timeout always exceeds the bound.
 */
function recoveryBound(world: World, role: RecoveryTime['role']): RecoveryPhases {
  const { detectionTimeoutMs } = world.design.timing ?? DEFAULT_TIMING;
  // All links and all disks are alike in a world without other faults.
  const [one = '', other = ''] = world.design.hostNames;
  const messageMs = world.network.quality(one, other, 0).meanDelayMs;
  const roundMs = EXPONENTIAL_LIMIT * (2 * messageMs + world.host(one).diskDelayMs);
  const computationMs = EXPONENTIAL_LIMIT * MEAN_COMPUTATION_MS;
  const electionMs = role === 'leader' ? 3 * roundMs + detectionTimeoutMs / 4 : 0;
  return {
    fenceMs: detectionTimeoutMs + electionMs + 2 * roundMs + 2 * computationMs,
    startMs: 4 * roundMs + 2 * computationMs,
  };
}

/** L9: the recovery from a plain failure waits for no grace period. `failure` describes the failure for a finding. */
export function checkRecoveryTime(world: World, failure: string, measured: RecoveryTime): void {
  const bound = recoveryBound(world, measured.role);
  const check = (phase: keyof RecoveryPhases, what: string) => {
    if (measured[phase] <= bound[phase]) return;
    const times = `${Math.round(measured[phase])} ms, limit ${Math.round(bound[phase])} ms`;
    world.checkers.report('L9-recovery-time', `${failure}: ${what} ${times}`);
  };
  check('fenceMs', 'fenced after');
  check('startMs', 'from fencing to the start');
}
