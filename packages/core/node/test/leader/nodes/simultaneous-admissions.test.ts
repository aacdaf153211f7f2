import { bootCluster, InMemoryWorld, joinNonVoter } from '@holdfast/in-memory-cluster';
import { expect, test, vi } from 'vitest';

const VOTERS = ['n1', 'n2', 'n3'];
const OTHERS = Array.from({ length: 8 }, (_, at) => `n${at + 4}`);

test('nodes that start together share their commit rounds and transitions', () => {
  const world = new InMemoryWorld();
  bootCluster(world, VOTERS);
  for (const name of OTHERS) joinNonVoter(world, name, VOTERS);
  world.run(1000);
  for (const name of OTHERS) world.kill(name, true);
  // The index of the last entry of each message that replicates admissions.
  const rounds = new Set<number | undefined>();
  world.encode = (_from, envelope) => {
    for (const part of envelope.parts) {
      const { entries } = (part.kind === 'consensus' ? part.body : {}) as { entries?: { index: number }[] };
      if (entries && JSON.stringify(entries).includes('"admit"')) rounds.add(entries.at(-1)?.index);
    }
    return envelope;
  };
  const policy = vi.spyOn(world, 'policy');
  for (const name of OTHERS) world.boot(name);
  world.run(1000);

  const online = world
    .leader()
    ?.node?.status()
    ?.nodes.filter(({ state }) => state === 'online');
  expect(online?.filter(({ incarnation }) => incarnation === 2)).toHaveLength(OTHERS.length);
  expect(rounds.size).toBeLessThanOrEqual(2);
  expect(policy.mock.calls.length).toBeLessThanOrEqual(3);
});
