import type { SeededRandom } from '../world/random.ts';
import type { FaultTarget } from './fault-target.ts';

function cutBoth(world: FaultTarget, a: string, b: string, lastsMs: number): void {
  world.cut({ from: a, to: b, lastsMs });
  world.cut({ from: b, to: a, lastsMs });
}

/** Partitions the hosts into two groups of random size. */
export function cutGroups(world: FaultTarget, random: SeededRandom, lastsMs: number): void {
  const shuffled = random.shuffled(world.hostNames);
  const size = random.integer(1, shuffled.length - 1);
  for (const a of shuffled.slice(0, size))
    for (const b of shuffled.slice(size)) cutBoth(world, a, b, lastsMs);
}

/** Isolates one host, in both directions or only one. */
export function isolateOne(world: FaultTarget, random: SeededRandom, lastsMs: number): void {
  const alone = random.pick(world.hostNames);
  const mode = random.pick(['both', 'inbound', 'outbound'] as const);
  for (const other of world.hostNames) {
    if (other === alone) continue;
    if (mode !== 'outbound') world.cut({ from: other, to: alone, lastsMs });
    if (mode !== 'inbound') world.cut({ from: alone, to: other, lastsMs });
  }
}

/** Cuts one direction between one pair of hosts. */
export function oneWayCut(world: FaultTarget, random: SeededRandom, lastsMs: number): void {
  const [from, to] = random.shuffled(world.hostNames);
  if (from && to) world.cut({ from, to, lastsMs });
}

/** Lets each host reach only its two neighbours in a ring, so majorities overlap and no host sees all. */
export function ringOfNeighbours(world: FaultTarget, random: SeededRandom, lastsMs: number): void {
  const ring = random.shuffled(world.hostNames);
  ring.forEach((a, i) => {
    ring.forEach((b, j) => {
      const distance = Math.abs(i - j);
      if (i < j && distance > 1 && distance < ring.length - 1) cutBoth(world, a, b, lastsMs);
    });
  });
}

/** Splits the hosts into two halves, with one bridge host that reaches both. */
export function bridge(world: FaultTarget, random: SeededRandom, lastsMs: number): void {
  const [, ...rest] = random.shuffled(world.hostNames);
  const half = Math.ceil(rest.length / 2);
  for (const a of rest.slice(0, half)) for (const b of rest.slice(half)) cutBoth(world, a, b, lastsMs);
}

/** Cuts one link between all hosts, so that the other links must carry the traffic. */
export function singleLinkCut(world: FaultTarget, random: SeededRandom, lastsMs: number): void {
  const link = random.integer(0, world.linkCount - 1);
  for (const from of world.hostNames) {
    for (const to of world.hostNames) if (from !== to) world.cut({ from, to, link, lastsMs });
  }
}
