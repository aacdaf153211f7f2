// @module-tag system

import { Scenario } from '@holdfast/simulator';
import { expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

const SERVICES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Returns three nodes with unconstrained services, which the transition after a loss would rebalance. */
function balancedCluster(seed: number): Scenario {
  return new Scenario({
    seed,
    computePolicy,
    design: { shape: 'plain', hosts: 3, fencing: true, linkCount: 1 },
    reshape: (drawn) => {
      const model = drawn.resources.find((each) => each.id === 'r1');
      const power = drawn.resources.filter((each) => each.id === 'power');
      const services = SERVICES.map(
        (id) => ({ ...model, id, meta: [], operations: [] }) as (typeof power)[0],
      );
      const resources = [...services, ...power];
      return { ...drawn, resources, constraints: [], exclusive: SERVICES, dependencies: new Map() };
    },
  });
}

it.each([1, 2])(
  'L3: services on other nodes keep running while a node cannot be fenced (seed %i)',
  (seed) => {
    const run = balancedCluster(seed);
    const { world } = run;
    const { hostNames } = world.design;
    const nodesOf = (id: string) => hostNames.filter((name) => world.services.get(name)?.isActive(id));
    const before = SERVICES.map(nodesOf);
    // Which node gets which service depends on the order in which the nodes become ready.
    expect(before.flat().sort()).toEqual(['n1', 'n1', 'n2', 'n2', 'n3', 'n3']);
    world.fencing.faults = { ...world.fencing.faults, failure: 1 };
    world.observeQuorum();
    world.powerOff('n3', 'power loss');
    run.run(60_000);
    expect(world.checkers.findings).toEqual([]);
    expect(SERVICES.map(nodesOf)).toEqual(before.map((places) => places.filter((name) => name !== 'n3')));
  },
);
