import {
  bootCluster,
  CrmCluster,
  fenceDevice,
  type InMemoryHost,
  InMemoryWorld,
  primitive,
} from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';
import { AuthorityLease } from '../../src/authority/authority-lease.ts';
import { LeaseGranter, leaseBaseMs } from '../../src/authority/lease-granter.ts';
import { deriveTiming } from '../../src/timing.ts';

describe('rule 5: the authority lease', () => {
  test('starts when the node sent its request, not when the grant arrived', () => {
    const granter = new LeaseGranter();
    // The request is sent at 100 (node's clock) and received at 5000 (leader's clock), 30 ms after the last majority
    // contact.
    granter.recordRequest('n2', { kind: 'leaseAsk', incarnation: 1, sentAtMs: 100 }, 1, 5000);
    const grant = granter.grant('n2', 3, 4970);
    expect(grant && leaseBaseMs(grant)).toBe(70);
    const lease = new AuthorityLease(800);
    lease.extend(70);
    expect(lease.holds(869)).toBe(true);
    expect(lease.holds(870)).toBe(false);
  });

  test("starts no later than the request, even if the leader's majority contact is more recent", () => {
    expect(leaseBaseMs({ kind: 'lease', term: 1, incarnation: 1, sentAtMs: 100, quorumOffsetMs: 50 })).toBe(
      100,
    );
  });

  test('is neither shortened nor renewed by a late or repeated grant', () => {
    const lease = new AuthorityLease(800);
    expect(lease.extend(500)).toBe(true);
    expect(lease.extend(400)).toBe(false);
    expect(lease.untilMs).toBe(1300);
  });

  test('is not granted by a leader without a majority', () => {
    const granter = new LeaseGranter();
    granter.recordRequest('n2', { kind: 'leaseAsk', incarnation: 1, sentAtMs: 100 }, 1, 5000);
    expect(granter.grant('n2', 3, undefined)).toBeUndefined();
    expect(granter.grant('n3', 3, 5000)).toBeUndefined();
  });

  test('expires before the node can be declared lost or another leader can be elected', () => {
    const options = { heartbeatIntervalMs: 200, detectionTimeoutMs: 1000 };
    const { leaseMs, detectionMs } = deriveTiming(options as Parameters<typeof deriveTiming>[0]);
    expect(leaseMs).toBeLessThan(detectionMs);
  });

  // Regression test: a grant for the previous incarnation, whose clock was far ahead, stayed valid for minutes after a
  // partition.
  test('is not extended by a grant meant for an earlier incarnation', () => {
    const world = new InMemoryWorld();
    const names = ['n1', 'n2', 'n3'];
    bootCluster(world, names);
    world.kill('n3', false);
    world.boot('n3');
    expect(world.run(20_000, () => world.host('n3').node?.inspect().authority === true)).toBe(true);
    const leader = world.leader()?.name ?? '';
    const { term = 0, incarnation = 0 } = world.host(leader).node?.inspect() ?? {};
    const life = `${leader}-life-${world.host(leader).generation}`;
    const late = { kind: 'lease', term, incarnation: 1, sentAtMs: 900_000, quorumOffsetMs: 0 } as const;
    const message = { cluster: 'cccccccc-0000-4000-8000-000000000001', incarnation, life, parts: [late] };
    world.feed(world.host('n3'), { kind: 'message', from: leader, link: 0, message });
    world.isolate('n3');
    world.run(2000);
    expect(world.host('n3').node?.inspect().authority).toBe(false);
  });

  test('expires on an isolated leader before the other nodes elect a new one', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
    world.run(5000);
    world.fenceWorks = false;
    const leader = world.leader()?.name ?? '';
    world.isolate(leader);
    const others = ['n1', 'n2', 'n3'].filter((name) => name !== leader);
    const elected = () => others.some((name) => world.host(name).node?.inspect().role === 'leader');
    expect(world.run(3000, elected)).toBe(true);
    expect(world.host(leader).node?.inspect().authority).toBe(false);
  });
});

describe('rule 15: a partition without quorum', () => {
  const isolated = (policy: string) => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const pairs = [{ id: 'nqp', name: 'no-quorum-policy', value: policy }];
    const options = [{ id: 'cib-bootstrap-options', rules: [], pairs }];
    world.configure('n1', { resources: [fenceDevice(), primitive('a'), primitive('b')], options });
    world.run(5000, () => world.where('a').length + world.where('b').length === 2);
    world.run(2000);
    world.fenceWorks = false;
    expect([world.where('a').length, world.where('b').length]).toEqual([1, 1]);
    for (const name of ['n1', 'n2', 'n3']) world.isolate(name);
    world.run(8000);
    return world;
  };

  test('stops its exclusive resources with no-quorum-policy=stop', () => {
    const world = isolated('stop');
    expect([...world.where('a'), ...world.where('b')]).toEqual([]);
  });

  test('keeps its resources running and starts nothing with no-quorum-policy=freeze', () => {
    const world = isolated('freeze');
    expect([world.where('a').length, world.where('b').length]).toEqual([1, 1]);
  });
});

test('a grant that echoes a time which has not come, as that of a replaced node may, gives no lease', () => {
  const cluster = new CrmCluster('');
  const follower = [...cluster.hosts.values()].find((host) => host !== cluster.leader()) as InMemoryHost;
  cluster.decode = (to, envelope) => ({
    ...envelope,
    parts: envelope.parts.map((part) =>
      to === follower && part.kind === 'lease' ? { ...part, sentAtMs: part.sentAtMs + 60_000 } : part,
    ),
  });
  cluster.run(2000);
  expect(follower.node?.inspect().authority).toBe(false);
});
