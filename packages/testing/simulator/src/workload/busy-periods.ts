import { primitivesOf } from '@holdfast/model';
import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { Activity } from './activity.ts';
import { block, type ClusterDesign } from './cluster-design.ts';

const STREAM = 0x62757379;
const PERIODS = 3;
/** Long enough for L14 to notice a plan that gets nowhere. */
const PERIOD_MS = 45_000;

/** Returns the design with notifications for every clone that does not say otherwise. */
export function withNotifications(design: ClusterDesign): ClusterDesign {
  const resources = design.resources.map((each) =>
    each.kind === 'clone'
      ? { ...each, meta: [...each.meta, block(`${each.id}-busy`, { notify: 'true' })] }
      : each,
  );
  return { ...design, resources };
}

/** Keeps up a steady activity during a few random periods before `endMs`. */
export function startBusyPeriods(world: World, seed: number, endMs: number): void {
  const { queue, design } = world;
  const random = new SeededRandom(seed ^ STREAM);
  const activity = new Activity(world, seed);
  const ids = design.resources
    .flatMap(primitivesOf)
    .flatMap((each) => (each.class === 'stonith' ? [] : each.id));
  for (let period = 0; period < PERIODS; period++)
    queue.after(random.unit() * (endMs - queue.nowMs), () => {
      const untilMs = Math.min(endMs, queue.nowMs + PERIOD_MS);
      activity.keepUpAny(ids, () => queue.nowMs < untilMs);
    });
}
