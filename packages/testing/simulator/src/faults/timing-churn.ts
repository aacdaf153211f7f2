import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { repeatRandomly } from './repeat-randomly.ts';

const STREAM = 0x74696d65;
/** The checkers' bounds allow for no longer timeout than the default. */
const DETECTION_MS = [400, 700, 1000];

/** Changes the cluster's timing at random moments until `untilMs`, whatever else is happening. */
export function startTimingChurn(world: World, seed: number, untilMs: number): void {
  const random = new SeededRandom(seed ^ STREAM);
  repeatRandomly(world, { random, meanMs: 30_000, untilMs }, () => {
    const timing = {
      toleranceMs: random.pick([0, 2000, 5000, 5000]),
      detectionMs: random.pick(DETECTION_MS),
    };
    world.checkers.losing.toleranceRequested(timing.toleranceMs);
    world.request(
      random.pick(world.design.hostNames),
      { kind: 'timing', ...timing, origin: 'churn' },
      () => undefined,
    );
  });
}
