import { FLOATING } from '../workload/available-resources.ts';
import type { World } from '../world/world.ts';

/** Longer than a monitor interval, the backoff of a crash loop, and a takeover. */
const VACANT_MS = 30_000;
const OVERLAP_MS = 10_000;

/**
 * L11: a service that prefers availability runs somewhere while a voter that knows it is up and is not shutting
 * down. It does not stay on two nodes that are in contact. Checked each virtual second.
 */
export function watchAvailability(world: World): void {
  const { queue, design, network, checkers } = world;
  let sinceMs = new Map<string, number>();
  const isUp = (name: string) => {
    const { node, paused, starved } = world.host(name);
    const knows = node?.configuration()?.configuration.resources.some(({ id }) => id === 'edge');
    return knows === true && !paused && !starved && !world.isOutdated(name);
  };
  const carries = (from: string, to: string) =>
    world.linkNumbers().every((link) => {
      const { cut, clogged, loss, meanDelayMs } = network.quality(from, to, link);
      return !cut && !clogged && loss <= 0.25 && meanDelayMs <= 40;
    });
  const observe = () => {
    const now = new Map<string, number>();
    const note = (problem: string, life: string, limitMs: number) => {
      const key = `${problem} ${life}`;
      now.set(key, sinceMs.get(key) ?? queue.nowMs);
      if (queue.nowMs - (now.get(key) ?? 0) > limitMs) checkers.report('L11-availability', problem);
    };
    const up = design.hostNames.filter(isUp);
    const voters = up.filter((name) => design.roles.get(name)?.voter && !design.roles.get(name)?.witness);
    const life = (...names: string[]) => names.map((name) => world.host(name).generation).join();
    for (const service of FLOATING) {
      const holders = design.hostNames.filter((name) => world.services.get(name)?.isActive(service));
      // The address of a group that has lost its daemon still answers, so nobody replaces the rest of the group.
      const isStranded = design.hostNames.some(
        (name) => !up.includes(name) && world.services.get(name)?.isActive('gate'),
      );
      if (holders.length === 0 && !(service === 'relay' && isStranded))
        for (const name of voters.filter((each) => !world.host(each).isShuttingDown))
          note(`${service} runs nowhere although ${name} is up`, life(name), VACANT_MS);
      for (const a of holders.filter((name) => voters.includes(name)))
        for (const b of holders.filter((name) => name !== a && up.includes(name)))
          if (carries(a, b) && carries(b, a))
            note(`${service} stays on ${a} and ${b}`, life(a, b), OVERLAP_MS);
    }
    sinceMs = now;
    queue.after(1000, observe);
  };
  observe();
}
