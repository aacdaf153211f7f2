// @module-tag system

import { runSeed, Scenario } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

const three = { shape: 'plain', hosts: 3, fencing: true, linkCount: 1 } as const;
const five = { shape: 'plain', hosts: 5, fencing: true, linkCount: 1 } as const;

describe('disks that hang temporarily without returning errors', () => {
  it('cause no node loss or fencing when each hangs for a minute in turn', () => {
    const run = new Scenario({ seed: 11, computePolicy, design: five });
    const { hosts, checkers, fencing, design } = run.world;
    const sinceMs = run.nowMs;
    for (const name of design.hostNames) {
      run.world.host(name).diskHungUntilMs = run.nowMs + 60_000;
      run.run(70_000);
    }
    expect(checkers.findings).toEqual([]);
    expect(checkers.removals.since(sinceMs)).toEqual([]);
    expect(fencing.executed).toBe(0);
    expect([...hosts.values()].every((host) => host.node?.inspect().authority)).toBe(true);
  });

  it('violate no invariant in combination with other faults', () => {
    const faults = ['hungDisk', 'killDaemon', 'powerLoss', 'partition', 'pause', 'configuration'] as const;
    const { findings } = runSeed({ seed: 4_710_002, computePolicy, minutes: 6, faults });
    expect(findings).toEqual([]);
  });

  // If candidates campaigned again before any vote could be persisted, there would be no leader for a minute or more.
  it.each([1, 2, 3])('allow a leader to be elected even if a write takes seconds (seed %i)', (seed) => {
    const run = new Scenario({ seed, computePolicy, design: three });
    const leader = () =>
      [...run.world.hosts.values()].find((host) => host.node?.inspect().role === 'leader')?.name;
    const first = leader() ?? '';
    for (const host of run.world.hosts.values()) host.diskDelayMs = 2000;
    run.world.powerOff(first, 'test');
    run.run(20_000, () => leader() !== undefined);
    expect(leader()).toEqual(expect.any(String));
    expect(run.world.checkers.findings).toEqual([]);
  });
});
