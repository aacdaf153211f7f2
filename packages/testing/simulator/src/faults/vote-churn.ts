import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { repeatRandomly } from './repeat-randomly.ts';

const MEAN_PAUSE_MS = 15_000;
const STREAM = 0x766f7465;

/** Moves votes between the hosts at random, regardless of the faults in progress, and afterwards moves them back. */
export function startVoteChurn(world: World, seed: number, untilMs: number): void {
  const random = new SeededRandom(seed ^ STREAM);
  const { hostNames } = world.design;
  // Only a vote beyond the third is taken, because the nemesis destroys disks, which fewer voters do not survive.
  const wanted = new Set(hostNames.filter((name) => world.design.roles.get(name)?.voter));
  repeatRandomly(world, { random, meanMs: MEAN_PAUSE_MS, untilMs }, () => {
    const via = random.pick(hostNames);
    const voters = (world.host(via).node?.inspect().voters ?? []).filter((name) => wanted.has(name));
    const voter = voters.length <= 3;
    const node = random.pick(voter ? hostNames.filter((name) => !voters.includes(name)) : voters);
    world.note(`operator: node vote ${node} ${voter ? 'on' : 'off'}`);
    if (voter) wanted.add(node);
    else wanted.delete(node);
    world.request(via, { kind: 'memberVote', node, voter, origin: 'churn' }, () => undefined);
  });
  // The requests are repeated, because one is refused while its node is down.
  for (let round = 1; round <= 9; round++)
    hostNames.forEach((node, at) => {
      const voter = world.design.roles.get(node)?.voter ?? true;
      world.queue.after(untilMs - world.queue.nowMs + round * 10_000 + at * 500, () =>
        world.request(node, { kind: 'memberVote', node, voter, origin: 'churn' }, () => undefined),
      );
    });
}
