// @module-tag soak

import { type FixedDesign, Scenario } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

const MINUTE_MS = 60_000;
const five = { shape: 'plain', hosts: 5, fencing: true, linkCount: 1 } as const;

function cluster(seed: number, design: FixedDesign = {}): Scenario {
  return new Scenario({ seed, computePolicy, design: { ...five, ...design } });
}

/** Returns the leader, so that tests can apply a fault both to the leader and to a follower. */
function leaderOf({ world }: Scenario): string {
  return [...world.hosts.values()].find((host) => host.node?.inspect().role === 'leader')?.name ?? '';
}

describe('L3: a persistent fault removes no node without cause', () => {
  it('10 % packet loss on all links for an hour removes no node', () => {
    const run = cluster(1);
    const sinceMs = run.nowMs;
    run.lose(() => 0.1);
    run.run(60 * MINUTE_MS);
    expect(run.world.checkers.findings).toEqual([]);
    expect(run.world.checkers.removals.since(sinceMs)).toEqual([]);
    expect(run.world.fencing.executed).toBe(0);
  });

  it.each([1, 2, 3])(
    'without a tolerance, 80 % inbound packet loss removes exactly the affected node, once (seed %i)',
    (seed) => {
      const run = cluster(seed, { toleranceMs: 0 });
      const leader = leaderOf(run);
      const lossyNode = run.world.design.hostNames.find((name) => name !== leader) ?? '';
      const sinceMs = run.nowMs;
      run.lose((_from, to) => (to === lossyNode ? 0.8 : 0));
      run.run(10 * MINUTE_MS);
      expect(run.world.checkers.findings).toEqual([]);
      expect(run.world.checkers.removals.since(sinceMs)).toEqual([lossyNode]);
      run.lose(() => 0);
      run.run(2 * MINUTE_MS);
      expect(run.world.host(lossyNode).node?.inspect().authority).toBe(true);
      expect(run.world.checkers.removals.since(sinceMs)).toEqual([lossyNode]);
    },
  );

  it.each([true, false])('80 % inbound packet loss removes no other node (on the leader: %s)', (isLeader) => {
    const run = cluster(1);
    const lossyNode = run.world.design.hostNames.find((name) => (name === leaderOf(run)) === isLeader);
    const sinceMs = run.nowMs;
    run.lose((_from, to) => (to === lossyNode ? 0.8 : 0));
    run.run(5 * MINUTE_MS);
    expect(run.world.checkers.findings).toEqual([]);
    // The tolerance may outlast every silence.
    expect([[], [lossyNode]]).toContainEqual(run.world.checkers.removals.since(sinceMs));
  });

  it('without a tolerance, 80 % inbound packet loss on the leader removes only that node, once', () => {
    const run = cluster(4, { toleranceMs: 0 });
    const lossyNode = leaderOf(run);
    const sinceMs = run.nowMs;
    run.lose((_from, to) => (to === lossyNode ? 0.8 : 0));
    run.run(10 * MINUTE_MS);
    expect(run.world.checkers.findings).toEqual([]);
    expect(run.world.checkers.removals.since(sinceMs)).toEqual([lossyNode]);
  });

  it.each([
    { runMs: 200, everyMs: 1000 },
    { runMs: 2000, everyMs: 10_000 },
  ])('a CPU-starved node ($runMs of $everyMs ms) causes no other node to be removed', (times) => {
    for (const leading of [true, false]) {
      const run = cluster(5);
      const leader = leaderOf(run);
      const starved = leading ? leader : (run.world.design.hostNames.find((name) => name !== leader) ?? '');
      const sinceMs = run.nowMs;
      run.starve(starved, { ...times, untilMs: sinceMs + 10 * MINUTE_MS });
      run.run(10 * MINUTE_MS);
      expect(run.world.checkers.findings).toEqual([]);
      expect(run.world.checkers.removals.since(sinceMs).filter((name) => name !== starved)).toEqual([]);
    }
  });
});

describe('L2: a persistent fault changes the member list at most once', () => {
  it('a one-way link failure between two nodes removes at most one', () => {
    const run = cluster(6);
    const leader = leaderOf(run);
    const [a = '', b = ''] = run.world.design.hostNames.filter((name) => name !== leader);
    const sinceMs = run.nowMs;
    run.world.network.setCut(a, b, 0, true);
    run.run(10 * MINUTE_MS);
    expect(run.world.checkers.findings).toEqual([]);
    expect(run.world.checkers.removals.since(sinceMs).length).toBeLessThanOrEqual(1);
  });
});
