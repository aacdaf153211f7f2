import { bootCluster, fenceDevice, InMemoryWorld, joinNode, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

function running(devices: readonly Primitive[] = [fenceDevice()]): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  world.configure('n1', { resources: [...devices, primitive('web')] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(4000);
  return world;
}

function warningsAt(world: InMemoryWorld, name: string): string {
  return (world.host(name).node?.status()?.warnings ?? []).join('\n');
}

function other(name: string): string {
  return name === 'n1' ? 'n2' : 'n1';
}

describe('the status of one of two voters', () => {
  test('explains in a tie that services stay, why there is no takeover and what the operator can do', () => {
    const world = running();
    const [runner = ''] = world.where('web');
    world.fenceWorks = false;
    world.kill(other(runner), true);
    world.run(30_000);
    const text = warningsAt(world, runner);
    expect(text).toMatch(
      /1 of 2 votes, no quorum since 20\S+: until n\d rejoins or is fenced, this node keeps its resources running but/,
    );
    expect(text).toContain(`Fencing of ${other(runner)} failed`);
    expect(text).toContain(`holdfast node confirm ${other(runner)} --powered-off`);
    const status = world.host(runner).node?.status();
    expect(status?.fencing.history[0]).toMatchObject({ target: other(runner), state: 'failed' });
    expect(status?.fencing.history[0]?.error).toBeTruthy();
  });

  test('suggests a forced recovery only after ten minutes if both nodes were off and one is back', () => {
    const world = running();
    world.kill('n1', true);
    world.kill('n2', true);
    world.boot('n2');
    world.run(10_000);
    const text = warningsAt(world, 'n2');
    expect(text).toMatch(/1 of 2 votes, no quorum since 20\S+: n2 is waiting for n1/);
    expect(text).not.toMatch(/cluster recover|node confirm|node fence/);
    world.run(600_000);
    expect(warningsAt(world, 'n2')).toContain('holdfast cluster recover --survivor n2');
  });

  test('warns that the peer may have newer data if this node left first', () => {
    const world = running();
    world.feed(world.host('n1'), { kind: 'shutdown', timeoutMs: 30_000 });
    expect(world.run(10_000, () => world.host('n1').node === null)).toBe(true);
    world.kill('n2', true);
    world.boot('n1');
    world.run(10_000);
    expect(warningsAt(world, 'n1')).toMatch(
      /n1 is waiting for n2, which may have continued alone and may have newer data. Start n2, or repair the link/,
    );
    const confirmation = { kind: 'confirmFenced', node: 'n2', operator: 'ann', reason: 'off' } as const;
    const request = world.request('n1', confirmation);
    world.run(1000);
    expect(world.answers.get(request)).toMatchObject({ ok: false, error: { code: 'GO_ON_REFUSED' } });
  });

  test('names the node that it is waiting for if both were stopped together and only one is started', () => {
    const world = running();
    world.request('n1', { kind: 'stopAll', origin: 'ann' });
    expect(world.run(20_000, () => [...world.hosts.values()].every(({ node }) => node === null))).toBe(true);
    world.boot('n1');
    world.run(10_000);
    const text = warningsAt(world, 'n1');
    expect(text).toMatch(
      /1 of 2 votes, no quorum since 20\S+: n1 is waiting for n2, because both were stopped together\. Start n2/,
    );
    expect(text).not.toContain('is being stopped');
    expect(text).not.toContain('node fence');
    world.boot('n2');
    expect(world.run(15_000, () => world.where('web').length === 1)).toBe(true);
  });

  test('reports that no fencing is configured if there is no fence device', () => {
    const world = running([]);
    for (const name of ['n1', 'n2']) expect(world.host(name).node?.status()?.fencing.configured).toBe(false);
    const [runner = ''] = world.where('web');
    world.kill(other(runner), true);
    world.run(10_000);
    expect(world.host(runner).node?.status()?.fencing.configured).toBe(false);
    expect(warningsAt(world, runner)).toContain('No fencing is configured');
  });

  test('suggests a fencing test until the fence device has been used', () => {
    const world = running();
    const leader = world.leader()?.name ?? '';
    expect(warningsAt(world, leader)).toContain(`holdfast node fence ${other(leader)}`);
    world.rebootMs = 2000;
    world.request(leader, { kind: 'fence', node: other(leader), action: 'reboot', origin: 'test' });
    world.run(20_000);
    expect(world.host(other(leader)).boots).toBe(2);
    expect(warningsAt(world, leader)).not.toContain(`holdfast node fence ${other(leader)}`);
  });
});

test('the status warns that one more loss stops the cluster while the witness is down', () => {
  const world = running();
  joinNode(world, 'n1', 'w', ['n1', 'n2', 'w'], 'peer-w', true);
  world.run(10_000, () => world.host('n1').node?.inspect().voters.length === 3);
  world.run(2000);
  for (const name of ['n1', 'n2']) expect(warningsAt(world, name)).not.toContain('votes');
  world.kill('w', true);
  world.run(10_000);
  for (const name of ['n1', 'n2']) {
    expect(warningsAt(world, name)).toContain(
      '2 of 3 votes, without w. No redundancy: one more node failure loses quorum.',
    );
    expect(warningsAt(world, name)).not.toContain('stay blocked');
  }
});

describe('the status of an isolated node', () => {
  test.each([
    ['stonith-enabled', 'false', 'keeps its resources running', true],
    ['no-quorum-policy', 'stop', 'stops its exclusive resources (no-quorum-policy=stop)', false],
    [
      'no-quorum-policy',
      'demote',
      'demotes or stops its exclusive resources (no-quorum-policy=demote)',
      false,
    ],
    [
      'unsafe-recovery',
      'true',
      'stops its exclusive resources because other nodes may take them over',
      false,
    ],
  ])('with %s=%s reports what happens to its resources', (name, value, expected, keepsRunning) => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const options = [{ id: 'o', rules: [], pairs: [{ id: 'p', name, value }] }];
    world.configure('n1', { options, resources: [primitive('web')] });
    world.run(9000);
    const [runner = ''] = world.where('web');
    world.isolate(runner);
    world.run(10_000);
    expect(warningsAt(world, runner)).toContain(`this node ${expected}`);
    expect(world.where('web').includes(runner)).toBe(keepsRunning);
  });
});

describe('unsafe-recovery with two voters', () => {
  const block = (value: string): AttributeBlock[] => [
    { id: 'cib-bootstrap-options', rules: [], pairs: [{ id: 'u', name: 'unsafe-recovery', value }] },
  ];

  test('is refused, because neither voter could continue alone', () => {
    const world = running([]);
    const refused = world.configure('n1', { options: block('true') });
    const taken = world.configure('n1', { options: block('false') });
    world.run(2000);
    expect(world.answers.get(refused)).toMatchObject({
      ok: false,
      error: { code: 'UNSAFE_RECOVERY_REFUSED' },
    });
    expect(world.answers.get(taken)?.ok).toBe(true);
  });

  test('has no effect if it was set before the second voter joined, and the status reports that', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1']);
    const taken = world.configure('n1', { options: block('true'), resources: [primitive('web')] });
    world.run(2000);
    expect(world.answers.get(taken)?.ok).toBe(true);
    joinNode(world, 'n1', 'n2', ['n1', 'n2']);
    world.run(10_000, () => world.host('n1').node?.inspect().voters.length === 2);
    expect(warningsAt(world, 'n1')).toContain('unsafe-recovery has no effect');
    const before = world.where('web');
    world.kill('n2', true);
    world.run(30_000);
    expect(world.where('web')).toEqual(before);
  });
});
