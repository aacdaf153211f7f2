import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';

const STREAM = 0x74696d65;

/** The shortest and the longest usual duration of each operation, in milliseconds. */
const RANGES: Readonly<Record<string, readonly [number, number]>> = {
  monitor: [20, 400],
  notify: [500, 3000],
  start: [200, 5000],
  stop: [200, 4000],
  promote: [300, 4000],
  demote: [300, 3000],
  reload: [100, 1500],
  'reload-agent': [100, 1500],
  migrate_to: [1000, 5000],
  migrate_from: [100, 1000],
};

/**
 * Makes the agents take as long as real ones. Each operation of a resource has a usual duration, from which a run
 * differs by up to 30 %. The times have a random stream of their own.
 */
export function useRealisticTimes(world: World, seed: number): void {
  const random = new SeededRandom(seed ^ STREAM);
  const usual = new Map<string, number>();
  for (const services of world.services.values())
    services.durationOf = ({ resource, operation }) => {
      const range = RANGES[operation];
      if (range === undefined) return undefined;
      const key = `${operation} ${resource}`;
      const usualMs = usual.get(key) ?? random.integer(...range);
      usual.set(key, usualMs);
      return usualMs * (0.7 + 0.6 * random.unit());
    };
}
