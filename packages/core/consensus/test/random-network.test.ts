// @module-tag system
// @module-tag scalable

import { describe, expect, it } from 'vitest';
import { seeded } from '../../../../test/scripted/seeded.ts';
import { bootstrapState, emptyState, makeNodes, voter } from '../src/index.ts';
import { type FaultPlan, FaultyWorld } from './support/faulty-world.ts';

const seedCount = Number(process.env.HOLDFAST_SEEDS ?? 200);
const firstSeed = Number(process.env.HOLDFAST_FIRST_SEED ?? 1);

function drawPlan(seed: number): FaultPlan {
  const draw = seeded(seed * 7919);
  const some = (limit: number) => (draw() < 0.3 ? 0 : draw() * limit);
  return {
    loss: some(0.25),
    duplication: some(0.2),
    maxDelayMs: 5 + some(250),
    crashPerSecond: some(1),
    blackoutPerSecond: some(0.5),
    suspicionPerSecond: some(4),
    partitionPerSecond: some(1.5),
    diskMaxMs: some(draw() < 0.3 ? 500 : 100),
    membersChange: some(0.6),
  };
}

function runSeed(seed: number): FaultyWorld {
  const world = new FaultyWorld(seed, drawPlan(seed));
  const names = ['a', 'b', 'c', 'd', 'e'].slice(0, 3 + (seed % 3));
  const start = bootstrapState(makeNodes(names.map((name, at) => voter(name, at === 2 && seed % 5 === 0))));
  for (const name of names) world.add(name, start);
  world.add('x', emptyState());
  world.run(20_000);
  world.heal();
  world.run(5000);
  // The run may stop in the middle of a leadership transfer, which is part of the workload and not a fault.
  for (let turn = 0; turn < 100 && world.leader() === undefined; turn++) world.run(10);
  return world;
}

describe('random faults', () => {
  it(`violate no safety invariant, and the cluster recovers afterwards (${seedCount} seeds)`, () => {
    let committed = 0;
    let elections = 0;
    let reads = 0;
    for (let seed = firstSeed; seed < firstSeed + seedCount; seed++) {
      let world: FaultyWorld;
      try {
        world = runSeed(seed);
      } catch (error) {
        throw new Error(`seed ${seed}: replay with HOLDFAST_FIRST_SEED=${seed} HOLDFAST_SEEDS=1`, {
          cause: error,
        });
      }
      expect(world.leader(), `seed ${seed} has a leader after healing`).toBeDefined();
      committed += world.checker.committedCount;
      elections += world.checker.elections;
      reads += world.checker.readsAnswered;
    }
    console.log(
      `${seedCount} seeds: ${committed} entries committed, ${elections} elections, ${reads} reads answered`,
    );
    expect(committed).toBeGreaterThan(seedCount * 50);
    expect(reads).toBeGreaterThan(seedCount * 5);
  }, 120_000);
});
