// @module-tag system

import { Scenario } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

/** The promoted instance of the simulator's database. */
const PRIMARY = 'db#promoted';
const SEEDS = [1, 2];
const PLAIN = { slow: 0, lifelike: true, watchdogMs: 0, database: true };

function cluster(seed: number, { fencing = true, watchdogMs = 0 } = {}): Scenario {
  const size = { shape: 'plain', hosts: 3, linkCount: 1 } as const;
  const design = { ...size, fencing, noQuorumPolicy: 'stop', namesPolicy: false } as const;
  const run = new Scenario({ seed, computePolicy, design, extras: { ...PLAIN, watchdogMs } });
  run.run(60_000, () => primariesOf(run).length === 1);
  expect(primariesOf(run)).toHaveLength(1);
  return run;
}

function primariesOf({ world }: Scenario): string[] {
  return world.design.hostNames.filter((name) => world.services.get(name)?.isActive(PRIMARY));
}

describe('a database in a cluster without quorum', () => {
  it.each([
    ['no daemon runs', 0],
    ['only its own daemon runs', 1],
  ])('keeps running while %s, and is not disturbed afterwards', (_, left) => {
    for (const seed of SEEDS) {
      const run = cluster(seed);
      const { world } = run;
      const [primary = ''] = primariesOf(run);
      const names = world.design.hostNames.toSorted((a, b) => Number(b === primary) - Number(a === primary));
      let wasAway = false;
      const checkPrimary = () => {
        wasAway ||= primariesOf(run).join() !== primary;
        return wasAway;
      };
      // Only the daemons die. The hosts and their services keep running.
      for (const name of names.slice(left)) world.host(name).terminateDaemon('killed', false);
      run.run(60_000, checkPrimary);
      for (const name of names) world.startDaemon(name);
      run.run(60_000, checkPrimary);
      expect(wasAway).toBe(false);
      expect(world.fencing.executed).toBe(0);
      expect(world.checkers.findings).toEqual([]);
    }
  });
});

describe('a database on nodes with a watchdog and no fence device', () => {
  it.each([
    { cause: 'daemon hangs', disturb: (run: Scenario, name: string) => run.world.host(name).pause() },
    {
      cause: 'server cannot be stopped without a majority',
      disturb: (run: Scenario, name: string) => {
        const { faults } = run.world.services.get(name)!;
        run.world.services.get(name)!.faults = { ...faults, hang: 1 };
        run.lose((from, to) => (from === name || to === name ? 1 : 0));
      },
    },
  ])(
    'is promoted elsewhere only after the watchdog has reset the node whose $cause',
    ({ disturb }) => {
      for (const seed of SEEDS) {
        const run = cluster(seed, { fencing: false, watchdogMs: 3000 });
        const { world } = run;
        const [primary = ''] = primariesOf(run);
        disturb(run, primary);
        run.run(60_000, () => !world.isOn(primary));
        expect(world.isOn(primary)).toBe(false);
        expect(primariesOf(run)).toEqual([]);
        run.run(60_000, () => primariesOf(run).length > 0);
        expect(primariesOf(run)).toHaveLength(1);
        expect(world.checkers.findings).toEqual([]);
      }
    },
    120_000,
  );
});
