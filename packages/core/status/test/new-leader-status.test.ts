import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

test('a new leader of a large cluster does not show resources as stopped before their nodes report', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  const leader = world.leader()?.name ?? '';
  const resourcesAt = (name: string) => world.host(name).node?.status()?.resources ?? [];
  world.configure(leader, { resources: Array.from({ length: 201 }, (_, at) => primitive(`r${at}`)) });
  const areRunning = () => resourcesAt(leader).filter(({ role }) => role === 'Started').length === 201;
  for (let seconds = 0; seconds < 30 && !areRunning(); seconds++) world.run(1000);
  // Wait for the status to reach the followers.
  world.run(1000);
  const others = ['n1', 'n2', 'n3'].filter((name) => name !== leader);
  const onOthers = new Set(
    resourcesAt(leader).flatMap(({ id, nodes }) => (others.includes(nodes[0] ?? '') ? [id] : [])),
  );
  // The next transition takes seconds to compute. Until then only the nodes' reports show which resources run.
  world.policyMs = 3000;
  world.kill(leader, true);
  // Delay the reports to the new leader, as happens with busy hosts.
  let leadsMs = Number.POSITIVE_INFINITY;
  world.decode = (_to, envelope) => {
    if (world.leader() !== undefined) leadsMs = Math.min(leadsMs, world.nowMs);
    const isEarly = world.nowMs < leadsMs + 300;
    const parts = envelope.parts.filter(({ kind }) => kind !== 'report' || !isEarly);
    return { ...envelope, parts };
  };
  // Count status publications. Building one takes as long as computing a transition, but on the main thread, where it
  // would delay the leader's heartbeats.
  let reports = 0;
  for (const name of others) {
    const node = world.host(name).node!;
    const step = node.step.bind(node);
    node.step = (input) => {
      const outputs = step(input);
      reports += outputs.filter(({ kind }) => kind === 'gossip').length;
      return outputs;
    };
  }
  const calledStopped = new Set<string>();
  for (let polls = 0; polls < 60; polls++) {
    world.run(50);
    for (const { id, nodes } of others.flatMap(resourcesAt))
      if (onOthers.has(id) && nodes.length === 0) calledStopped.add(id);
  }
  expect(reports).toBe(0);
  expect([onOthers.size > 100, others.includes(world.leader()?.name ?? ''), [...calledStopped]]).toEqual([
    true,
    true,
    [],
  ]);
}, 60_000);
