import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock } from '@holdfast/model';
import { type ApiRequest, type ApiResponse, type DlmView, warningsOf } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function option(name: string, value: string): AttributeBlock[] {
  return [{ id: 'cib-bootstrap-options', rules: [], pairs: [{ id: name, name, value }] }];
}

function call(world: InMemoryWorld, node: string, request: ApiRequest): ApiResponse | undefined {
  const id = world.request(node, request);
  world.run(10_000, () => world.answers.has(id));
  return world.answers.get(id);
}

/** Returns a cluster in which every node is a member of the lockspace `data`. Their node ids are 1 to 3. */
function mounted(configuration: Parameters<InMemoryWorld['configure']>[1]): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', configuration);
  world.run(3000);
  for (const node of NAMES) {
    const operations = [{ kind: 'join', lockspace: 'data' }] as const;
    const batch = {
      session: node,
      register: { address: node, replaces: 0 },
      first: 1,
      operations,
      acknowledged: 0,
    };
    expect(call(world, node, { kind: 'dlm', batch })).toEqual({ ok: true, value: { applied: 1 } });
  }
  return world;
}

function members(world: InMemoryWorld): number[] | undefined {
  const answer = call(world, 'n1', { kind: 'dlmView' });
  return answer?.ok
    ? (answer.value as DlmView).lockspaces[0]?.members.map(({ nodeId }) => nodeId)
    : undefined;
}

function offlineMembers(world: InMemoryWorld): string[] {
  const status = world.leader()?.node?.status();
  return warningsOf(status!).flatMap(({ code, nodes }) => (code === 'DLM_MEMBER_OFFLINE' ? nodes : []));
}

describe('rule 26: a member of a DLM lockspace', () => {
  test('stays while fencing fails, which the status reports, and is removed when it is fenced', () => {
    const world = mounted({ resources: [fenceDevice()] });
    world.fenceWorks = false;
    world.kill('n3', true);
    world.run(20_000);
    expect([members(world), offlineMembers(world)]).toEqual([[1, 2, 3], ['n3']]);
    world.fenceWorks = true;
    world.run(60_000);
    expect([members(world), offlineMembers(world)]).toEqual([[1, 2], []]);
  });

  test('is not removed by unsafe-recovery', () => {
    const world = mounted({ options: option('unsafe-recovery', 'true') });
    world.isolate('n3');
    world.run(60_000);
    expect(members(world)).toEqual([1, 2, 3]);
  });

  test.each([
    ['a restart of its daemon', false, [1, 2, 3]],
    ['a reboot without fencing', true, [1, 2]],
  ])('after %s', (_, losesPower, expected) => {
    const world = mounted({});
    world.kill('n3', losesPower);
    world.boot('n3');
    world.run(10_000);
    expect(members(world)).toEqual(expected);
  });

  test('is reset by its watchdog before it is removed, although it runs no exclusive resource', () => {
    const world = mounted({ options: option('fencing-watchdog-timeout', '2s') });
    const { boots } = world.host('n3');
    world.isolate('n3');
    expect(world.run(20_000, () => world.host('n3').boots > boots)).toBe(true);
    expect(members(world)).toEqual([1, 2, 3]);
    world.run(20_000);
    expect(members(world)).toEqual([1, 2]);
  });

  test('is reset by its watchdog if it only runs the controller, which would not survive its fencing', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const child = { ...primitive('dlm'), provider: 'holdfast', type: 'dlm' };
    const resources = [{ kind: 'clone', id: 'dlms', child, meta: [], params: [] } as const];
    world.configure('n1', { resources, options: option('fencing-watchdog-timeout', '2s') });
    world.run(5000);
    // A node without quorum stops the controller if it can.
    world.slow.set('n3 stop dlm', 60_000);
    const { boots } = world.host('n3');
    world.isolate('n3');
    expect(world.run(20_000, () => world.host('n3').boots > boots)).toBe(true);
  });

  test('that has left the cluster cannot be removed from it until it is fenced', () => {
    const world = mounted({ resources: [fenceDevice()], options: option('maintenance-mode', 'true') });
    call(world, 'n3', { kind: 'leave', timeoutMs: 10_000 });
    world.run(10_000);
    const remove = () => call(world, 'n1', { kind: 'removeMember', node: 'n3', origin: 'test' });
    expect(remove()).toMatchObject({ ok: false, error: { code: 'MEMBER_STAYS' } });
    expect(call(world, 'n1', { kind: 'fence', node: 'n3', action: 'off', origin: 'test' })?.ok).toBe(true);
    expect(members(world)).toEqual([1, 2]);
    expect(remove()?.ok).toBe(true);
  });
});
