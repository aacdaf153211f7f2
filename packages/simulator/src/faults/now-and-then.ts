import type { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';

/** The mean interval between repeated actions, and the time at which they stop. */
export interface Pauses {
  readonly random: SeededRandom;
  readonly meanMs: number;
  readonly untilMs: number;
}

/** Runs an action repeatedly at exponentially distributed intervals. */
export function nowAndThen(world: World, pauses: Pauses, act: () => void): void {
  const { queue } = world;
  queue.after(pauses.random.exponential(pauses.meanMs), () => {
    if (queue.nowMs >= pauses.untilMs) return;
    act();
    nowAndThen(world, pauses, act);
  });
}
