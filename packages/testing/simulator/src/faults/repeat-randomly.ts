import type { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';

/** The mean interval between repeated actions, and the time at which they stop. */
export interface RandomSchedule {
  readonly random: SeededRandom;
  readonly meanMs: number;
  readonly untilMs: number;
}

/** Runs an action repeatedly at exponentially distributed intervals. */
export function repeatRandomly(world: World, schedule: RandomSchedule, act: () => void): void {
  const { queue } = world;
  queue.after(schedule.random.exponential(schedule.meanMs), () => {
    if (queue.nowMs >= schedule.untilMs) return;
    act();
    repeatRandomly(world, schedule, act);
  });
}
