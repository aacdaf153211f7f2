import { bootCluster, fenceDevice, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

/** The duration of the policy run decides whether the stop of a device is sent while the leave is being committed. */
const POLICY_DURATIONS_MS = Array.from({ length: 12 }, (_, index) => index);

test.each(POLICY_DURATIONS_MS)('no transition waits for a node that has left (policy: %i ms)', (policyMs) => {
  const world = new InMemoryWorld();
  const names = ['n1', 'n2', 'n3'];
  bootCluster(world, names);
  const resources = names.map((name) => ({ ...fenceDevice(), id: `power-${name}`, params: [] }));
  const answer = world.configure('n1', { resources });
  world.run(3000);
  expect(world.answers.get(answer)?.ok).toBe(true);
  world.policyMs = policyMs;
  const leaver = world.host(names.find((name) => name !== world.leader()?.name) ?? '');
  world.feed(leaver, { kind: 'shutdown', timeoutMs: 30_000 });
  world.run(3000);
  const events = world.leader()?.logs.map((line) => line.split(' ')[2] ?? '') ?? [];
  expect(events).toContain('member-left');
  expect(events.filter((event) => event.startsWith('transition')).at(-1)).toBe('transition-ended');
});

test('a leaving leader loses its vote although the third voter is slow to answer its successor', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  const leaver = world.host(world.leader()?.name ?? '');
  const third = ['n1', 'n2', 'n3'].findLast((name) => name !== leaver.name);
  const untilMs = world.nowMs + 300;
  world.decode = ({ name }, envelope) => {
    const isLate = name === third && world.nowMs < untilMs;
    return { ...envelope, parts: envelope.parts.filter(({ kind }) => kind !== 'consensus' || !isLate) };
  };
  world.feed(leaver, { kind: 'shutdown', timeoutMs: 30_000 });
  world.run(3000);
  expect(world.leader()?.node?.inspect().voters).toHaveLength(2);
});
