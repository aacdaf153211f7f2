// @module-tag system
// @module-tag scalable

import { type ClusterDesign, Scenario, SeededRandom, SWITCHING_AGENT } from '@holdfast/simulator';
import { expect, test } from 'vitest';
import { scaled } from '../harness/timing.ts';
import { computePolicy } from './compute-policy.ts';

const CUTS = Number(process.env.HOLDFAST_LINK_CUTS ?? 30);
const FIRST_SEED = Number(process.env.HOLDFAST_FIRST_SEED ?? 1);
/** The fastest and the slowest order of a device. Milliseconds. */
const ORDER_MS = { least: 100, most: 90_000 };

/** Keeps some of the services, and pins none of them, so that one node or both serve. */
function withServices(drawn: ClusterDesign, count: number): ClusterDesign {
  const primitives = drawn.resources.filter((each) => each.kind === 'primitive');
  const services = primitives.filter((each) => each.class === 'ocf').slice(0, count);
  const devices = primitives.filter((each) => each.class === 'stonith');
  // Only a device with an address lets the nodes probe each other.
  const address = { id: 'address', rules: [], pairs: [{ id: 'address-ip', name: 'ip', value: 'bmc' }] };
  const resources = [
    ...services,
    ...devices.map((each) => ({ ...each, type: SWITCHING_AGENT, params: [...each.params, address] })),
  ];
  return {
    ...drawn,
    resources,
    constraints: [],
    exclusive: services.map(({ id }) => id),
    dependencies: new Map(),
  };
}

/** Cuts the link of two nodes, and returns what went wrong. */
function cutLink(seed: number): string[] {
  const random = new SeededRandom(seed);
  const design = {
    shape: 'pair',
    fencing: true,
    linkCount: 1,
    namesPolicy: false,
    noQuorumPolicy: 'stop',
  } as const;
  const count = random.pick([1, 1, 1, 2]);
  const run = new Scenario({ seed, computePolicy, design, reshape: (drawn) => withServices(drawn, count) });
  const { world } = run;
  const { hostNames, exclusive } = world.design;
  const serving = () =>
    hostNames.filter((name) => exclusive.some((id) => world.services.get(name)?.isActive(id)));
  const isWhole = () => hostNames.every((name) => world.host(name).node?.inspect().voters.length === 2);

  // Earlier fencings are fast, and leave the service and the leadership on either node.
  for (let left = random.integer(0, 2); left > 0; left--) {
    world.observeQuorum();
    world.powerOff(random.pick(hostNames), 'power loss');
    run.run(60_000, isWhole);
    run.run(12_000);
  }
  if (!isWhole() || serving().length === 0) return ['the cluster did not recover from a power loss'];
  for (let write = random.pick([0, 100]); write > 0; write--) {
    const pairs = [{ id: 'counter-value', name: 'counter', value: String(write) }];
    const entity = { kind: 'resource-defaults', value: { id: 'counter', rules: [], pairs } };
    const request = {
      kind: 'change',
      change: { operations: [{ kind: 'put', entity }] },
      origin: 'test',
    } as const;
    world.queue.after(2 * write, () => world.request(random.pick(hostNames), request, () => undefined));
  }
  run.run(50 + 100 * random.unit());

  const servers = serving();
  const boots = hostNames.map((name) => world.host(name).boots);
  const outOfReach = new Set(random.chance(0.4) ? [random.pick(hostNames)] : []);
  const { least, most } = ORDER_MS;
  const orderMs = random.pick([
    () => least + (most - least) * random.unit(),
    () => least * (most / least) ** random.unit(),
    () => random.pick([least, most]),
  ]);
  world.fencing.faults = { ...world.fencing.faults, outOfReach, orderMs };
  // The host may regain that network, while the link stays cut.
  if (random.chance(0.7))
    world.queue.after(500 * 200 ** random.unit(), () => {
      world.fencing.faults = { ...world.fencing.faults, outOfReach: new Set() };
    });
  world.observeQuorum();
  for (const from of hostNames)
    for (const to of hostNames) if (from !== to) world.network.setCut(from, to, 0, true);
  const { executed } = world.fencing;
  run.run(600_000, () => world.fencing.executed > executed);
  // An order that the loser has sent before it went off is carried out within this time.
  run.run(most + 1000);

  const reset = hostNames.filter(
    (name, at) => !world.isOn(name) || world.host(name).boots > (boots[at] ?? 0),
  );
  const problems = world.checkers.findings.map(({ checker, message }) => `${checker}: ${message}`);
  if (reset.length !== 1) problems.push(`${reset.length} nodes were reset`);
  const [only = ''] = servers;
  if (servers.length === 1 && reset.includes(only) && !outOfReach.has(only))
    problems.push(`${only} was reset, although it alone served and could have fenced its peer`);
  return problems;
}

test(`${CUTS} link cuts with slow devices reset one of two nodes, and not the only one that serves`, {
  timeout: scaled(5000 * CUTS),
}, () => {
  const seeds = Array.from({ length: CUTS }, (_, at) => FIRST_SEED + at);
  expect(seeds.flatMap((seed) => cutLink(seed).map((problem) => `seed ${seed}: ${problem}`))).toEqual([]);
});
