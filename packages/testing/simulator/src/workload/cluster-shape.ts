import type { FaultKind } from '../faults/fault-set.ts';
import type { SeededRandom } from '../world/random.ts';

export interface HostRole {
  readonly voter: boolean;
  /** Whether the host is a witness, which votes and keeps the log but runs no resources (rule 12). */
  readonly witness: boolean;
}

/**
 * Kind of cluster. `plain`: only data voters. `pair`: two voters (rule 9). `witness`: two voters and a witness.
 * `learners`: three voters and two learners. `unsafe`: three voters that recover without fencing (rule 17's opt-out).
 * `object`: two voters and a witness object (rule 19); never drawn at random. `large`: non-voters with three
 * voters, or with five from twelve hosts on; never drawn at random.
 */
export type ClusterShape = 'plain' | 'pair' | 'witness' | 'learners' | 'unsafe' | 'object' | 'large';

const DATA: HostRole = { voter: true, witness: false };
const WITNESS: HostRole = { voter: true, witness: true };
const LEARNER: HostRole = { voter: false, witness: false };

/** String literals compare faster than concatenated strings, and names are compared for every message. */
const HOST_NAMES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8', 'n9'];

/** Draws a shape; plain ones are the most frequent. */
export function drawShape(random: SeededRandom): ClusterShape {
  return random.pick([
    'plain',
    'plain',
    'plain',
    'plain',
    'plain',
    'pair',
    'witness',
    'learners',
    'unsafe',
  ] as const);
}

/** Returns the hosts of a cluster shape in join order. `size` fixes the size of a `plain` or `large` cluster. */
export function drawRoles(shape: ClusterShape, random: SeededRandom, size?: number): Map<string, HostRole> {
  const drawn = random.pick([3, 3, 3, 4, 5, 5, 7]);
  const roles: Record<ClusterShape, readonly HostRole[]> = {
    plain: Array.from({ length: size ?? drawn }, () => DATA),
    pair: [DATA, DATA],
    witness: [DATA, DATA, WITNESS],
    learners: [DATA, DATA, DATA, LEARNER, LEARNER],
    unsafe: [DATA, DATA, DATA],
    object: [DATA, DATA],
    large: Array.from({ length: size ?? 8 }, (_, at) => (at < ((size ?? 8) < 12 ? 3 : 5) ? DATA : LEARNER)),
  };
  return new Map(roles[shape].map((role, at) => [HOST_NAMES[at] ?? `n${at + 1}`, role]));
}

/**
 * Faults that each shape is not designed to survive. Without fencing, a partitioned node must stop its services in
 * time, which a killed or paused daemon or a slow or failing agent would prevent. With two voters, a node with a new
 * disk has no vote, so there is no majority to readmit it.
 */
const EXCLUDED: Readonly<Record<ClusterShape, readonly FaultKind[]>> = {
  plain: [],
  witness: [],
  learners: [],
  large: [],
  pair: ['replaceDisk', 'corruptStore', 'restoreDisk'],
  object: ['replaceDisk', 'corruptStore', 'restoreDisk'],
  unsafe: [
    'killDaemon',
    'crashLoop',
    'pause',
    'cleanLeave',
    'agentFailure',
    'agentHang',
    'agentGarbage',
    'agentLie',
    'starve',
    'deaf',
    'maintenance',
    'diskFull',
    'replaceDisk',
    'corruptStore',
    'restoreDisk',
  ],
};

export function survives(shape: ClusterShape, kind: FaultKind): boolean {
  return !EXCLUDED[shape].includes(kind);
}
