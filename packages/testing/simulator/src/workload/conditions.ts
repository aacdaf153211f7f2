import { SILENCE_TOLERANCE_MS } from '@holdfast/protocol';
import { SeededRandom } from '../world/random.ts';
import type { ClusterDesign } from './cluster-design.ts';

const STREAM = 0x636f6e64;
const { initial } = SILENCE_TOLERANCE_MS;

/** The tolerance and the kind of network of a cluster. */
export type Conditions = Pick<ClusterDesign, 'toleranceMs' | 'isUnordered'>;

/**
 * Draws a seed's conditions. Most seeds get those of a new cluster on the daemon's transport. Clusters from before the
 * tolerance have none, and safety must not depend on the order of messages.
 */
export function drawConditions(seed: number): Conditions {
  const random = new SeededRandom(seed ^ STREAM);
  return { toleranceMs: random.pick([0, 2000, initial, initial, initial]), isUnordered: random.chance(0.25) };
}
