import type { SeedOptions } from '../run-seed.ts';
import { SeededRandom } from '../world/random.ts';

const STREAM = 0x66656174;

/** The probability of each feature. Most are rare, so that many seeds have only one or two (swarm testing). */
const ODDS = {
  allFaults: 0.3,
  wide: 0.5,
  byHand: 0.2,
  changing: 0.25,
  aimed: 0.2,
  hanging: 0.1,
  dlm: 0.1,
  retiming: 0.25,
  settings: 0.15,
  available: 0.25,
} as const;
const BUSY_ODDS = 0.25;

/** The options of `runSeed` that a seed of the campaign `faults` draws. */
export type Features = Pick<SeedOptions, keyof typeof ODDS | 'busy' | 'design'>;

/** Draws a seed's features, and sometimes one of the shapes that `drawShape` leaves out. */
export function drawFeatures(seed: number): Features {
  const random = new SeededRandom(seed ^ STREAM);
  const drawn = Object.entries(ODDS).filter(([, odds]) => random.chance(odds));
  const roll = random.unit();
  const shape = roll < 0.12 ? 'object' : roll < 0.15 ? 'large' : undefined;
  return {
    ...Object.fromEntries(drawn.map(([name]) => [name, true])),
    ...(shape && { design: { shape } }),
    ...(random.chance(BUSY_ODDS) && { busy: true }),
  };
}
