import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { emptyPolicyAnswer } from '@holdfast/node';
import type { StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function cluster(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const pairs = [{ name: 'fencing-enabled', value: 'true' }];
  world.configure('n1', {
    resources: [primitive('web'), fenceDevice()],
    options: [{ id: 'o', rules: [], pairs }],
  });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  world.run(1000);
  return world;
}

function status(world: InMemoryWorld): StatusReport {
  const request = world.request(world.leader()?.name ?? '', { kind: 'status' });
  const answer = world.answers.get(request);
  return (answer?.ok ? answer.value : undefined) as StatusReport;
}

describe('the status reports', () => {
  test('each failure and the cleanup command if a resource cannot run anywhere', () => {
    const world = cluster();
    for (const name of NAMES) world.faults.set(`${name} start web`, 5);
    for (const name of NAMES) world.host(name).active.clear();
    world.run(10_000);
    const reason = status(world).resources.find(({ id }) => id === 'web')?.reason;
    for (const name of NAMES) expect(reason).toContain(`${name}: start operation failed: not installed`);
    expect(reason).toMatch(/; fix the cause, then run: holdfast resource cleanup web$/);
    const byNode = status(world).resources.find(({ id }) => id === 'web')?.reasonParts?.byNode;
    expect(byNode).toEqual([{ nodes: NAMES, why: expect.stringContaining('not installed') }]);
  });

  test('the resource whose failed stop caused a node to be fenced', () => {
    const world = cluster();
    const [node = ''] = world.where('web');
    world.faults.set(`${node} stop web`, 1);
    world.request('n1', {
      kind: 'attribute',
      node,
      name: 'standby',
      value: 'on',
      lifetime: 'forever',
      origin: 'test',
    });
    expect(world.run(8000, () => world.host(node).boots > 1)).toBe(true);
    world.run(3000);
    expect(status(world).fencing.history[0]?.reason).toBe('web: stop operation failed: error');
  });

  test('fencing that was done under a previous leader', () => {
    const world = cluster();
    const leader = world.leader()?.name ?? '';
    const [lost = '', next] = NAMES.filter((name) => name !== leader);
    const fenced = () => status(world).fencing.history.map(({ target, state }) => `${target} ${state}`);
    world.kill(lost, true);
    expect(world.run(15_000, () => fenced().length === 1)).toBe(true);
    world.boot(lost);
    world.run(5000);
    world.kill(leader, true);
    const isFenced = () =>
      world.leader() !== undefined && world.leader()?.name !== leader && fenced().length > 1;
    expect(world.run(15_000, isFenced)).toBe(true);
    expect([lost, next]).toContain(world.leader()?.name);
    expect(fenced()).toEqual([`${leader} done`, `${lost} done`]);
  });

  test('the error of a failed fence device separately from the reason for fencing', () => {
    const world = cluster();
    world.fenceWorks = false;
    world.fenceProblem = 'connection to 10.0.0.9 refused';
    const lost = NAMES.find((name) => name !== world.leader()?.name) ?? '';
    world.kill(lost, true);
    const failed = () => status(world).fencing.history.find(({ state }) => state === 'failed');
    expect(world.run(15_000, () => failed() !== undefined)).toBe(true);
    expect(failed()?.error).toContain('connection to 10.0.0.9 refused');
    expect(failed()?.reason).not.toContain('refused');
  });

  test('that nothing is recovered while the policy engine fails, and omits the forecast', () => {
    const world = cluster();
    const { policy } = world;
    world.policy = () => emptyPolicyAnswer('out of memory');
    world.configure('n1', { resources: [primitive('web'), primitive('new'), fenceDevice()] });
    world.run(2000);
    expect(status(world).warnings.join()).toMatch(
      /out of memory.*no resources are started, moved or recovered/,
    );
    expect(status(world).forecast).toBeUndefined();
    world.policy = policy;
    expect(world.run(15_000, () => world.where('new').length === 1)).toBe(true);
    expect(status(world).warnings.join()).not.toContain('recovered');
  });

  test('the nodes on which a resource was active at the same time', () => {
    const world = cluster();
    const [node = ''] = world.where('web');
    const other = NAMES.find((name) => name !== node && name !== world.leader()?.name) ?? '';
    world.kill(other, false);
    world.host(other).active.add('web');
    world.boot(other);
    world.run(5000);
    expect(world.where('web')).toHaveLength(1);
    expect(status(world).warnings.join('\n')).toContain(
      `found active on ${other} while it was running on ${node}`,
    );
  });
});
