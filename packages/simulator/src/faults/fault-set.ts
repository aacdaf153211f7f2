import type { SeededRandom } from '../world/random.ts';

/** The fault kinds from which a seed's faults are drawn. */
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

/** A kind of fault. Kinds outside `FAULT_KINDS` are only used by name, as adding them would change every seed. */
export type FaultKind = (typeof FAULT_KINDS)[number] | 'hungDisk';

/** The faults of one seed. Drawn once, so that seeds differ in their mix of faults (swarm testing). */
export interface FaultSet {
  readonly kinds: ReadonlySet<FaultKind>;
  /** Mean time between two faults, in milliseconds. */
  readonly meanIntervalMs: number;
}

/**
 * Draws a seed's fault set: each kind with probability 1/2, or every kind if `all` is set. Omits faults that the
 * cluster is not designed to survive.
 */
export function drawFaultSet(
  random: SeededRandom,
  options: { all: boolean; only?: readonly FaultKind[]; survives: (kind: FaultKind) => boolean },
): FaultSet {
  const drawn = FAULT_KINDS.filter(() => options.all || random.chance(0.5));
  const kinds = (options.only ?? drawn).filter(options.survives);
  return { kinds: new Set(kinds), meanIntervalMs: random.pick([3_000, 8_000, 20_000]) };
}
