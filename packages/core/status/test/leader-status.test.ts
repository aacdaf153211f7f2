import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';

// Regression test: on a promote notification, Redis looked up the promoted instance in a stale status and followed no
// primary.
test('the status that agents request from the leader includes an operation that has just finished', () => {
  const names = ['n1', 'n2', 'n3'];
  const world = new InMemoryWorld();
  bootCluster(world, names);
  world.run(2000);
  const leader = world.leader()?.name ?? '';
  const follower = names.find((name) => name !== leader) ?? '';
  const rolesAt = (request: number): readonly string[] => {
    const answer = world.answers.get(request);
    if (!answer?.ok) throw new Error('no status');
    return (answer.value as StatusReport).resources.map(({ id, role }) => `${id} ${role}`);
  };
  world.configure(leader, { resources: [primitive('web')] });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  // This is long enough for the result to reach the leader, but not for the leader's status to be published.
  world.run(10);
  const cached = world.request(follower, { kind: 'status' });
  const fromLeader = world.request(follower, { kind: 'status', ofLeader: true });
  expect(world.run(20, () => world.answers.has(fromLeader))).toBe(true);
  expect(rolesAt(fromLeader)).toEqual(['web Started']);
  expect(rolesAt(cached)).not.toEqual(['web Started']);
});
