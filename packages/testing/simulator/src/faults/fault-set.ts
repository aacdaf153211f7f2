import type { SeededRandom } from '../world/random.ts';

const FAULT_KINDS = [
  'killDaemon',
  'powerLoss',
  'pause',
  'partition',
  'oneWayCut',
  'ring',
  'isolate',
  'linkCut',
  'swizzleClog',
  'loss',
  'delay',
  'reorder',
  'duplicate',
  'slowDisk',
  'clockDrift',
  'wallJump',
  'serviceCrash',
  'agentFailure',
  'agentHang',
  'fenceFailure',
  'fenceHang',
  'fenceLate',
  'fenceTwice',
  'standby',
  'configuration',
  'cleanLeave',
  'replaceDisk',
  'corruptStore',
  'restoreDisk',
  'diskFull',
  'crashLoop',
  'agentGarbage',
  'agentLie',
  'bridge',
  'starve',
  'deaf',
  'maintenance',
  'move',
  'reparameter',
  'fenceReach',
  'fenceOutage',
] as const;

/** A kind of fault. Kinds outside `FAULT_KINDS` are never drawn, because adding them would change every seed's run. */
export type FaultKind = (typeof FAULT_KINDS)[number] | 'hungDisk';

/** The faults of one seed. Drawn once, so that seeds differ in their mix of faults (swarm testing). */
export interface FaultSet {
  readonly kinds: ReadonlySet<FaultKind>;
  /** Mean time between two faults, in milliseconds. */
  readonly meanIntervalMs: number;
}

/** Draws a seed's faults: each survivable kind with probability 1/2, or all of them if `all` is set. */
export function drawFaultSet(
  random: SeededRandom,
  options: { all: boolean; only?: readonly FaultKind[]; survives: (kind: FaultKind) => boolean },
): FaultSet {
  const drawn = FAULT_KINDS.filter(() => options.all || random.chance(0.5));
  const kinds = (options.only ?? drawn).filter(options.survives);
  return { kinds: new Set(kinds), meanIntervalMs: random.pick([3_000, 8_000, 20_000]) };
}
