// @module-tag soak
// @module-tag load

import { Scenario } from '@holdfast/simulator';
import { expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

const COUNT = 1000;

/** Returns one change that adds a thousand services, each with a monitor. */
function manyServices(): unknown {
  const operations = Array.from({ length: COUNT }, (_, at) => {
    const id = `many${at}`;
    const monitor = { id: `${id}-monitor`, name: 'monitor', params: [], meta: [] };
    const attributes = { interval: '60s', timeout: '20s' };
    const agent = { class: 'ocf', provider: 'pacemaker', type: 'Dummy' };
    const empty = { meta: [], params: [], utilization: [] };
    const value = { kind: 'primitive', id, ...agent, ...empty, operations: [{ ...monitor, attributes }] };
    return { kind: 'put', entity: { kind: 'resource', value } };
  });
  return { operations };
}

it('a thousand services start, and each runs exactly once after the loss of a node', () => {
  const design = { shape: 'plain', hosts: 5, fencing: true, linkCount: 1 } as const;
  const run = new Scenario({ seed: 1, computePolicy, design });
  const { world } = run;
  const active = () => [...world.services.values()].flatMap((each) => each.activeResources());
  const wanted = COUNT + world.design.exclusive.length;
  const [, via = '', victim = ''] = world.design.hostNames;
  world.request(via, { kind: 'change', change: manyServices(), origin: 'test' }, () => undefined);
  run.run(30_000, () => active().length === wanted);
  expect(active()).toHaveLength(wanted);
  run.run(10_000);
  world.powerOff(victim, 'test');
  run.run(30_000, () => active().length === wanted);
  expect(new Set(active()).size).toBe(wanted);
  run.run(30_000);
  expect(world.checkers.findings).toEqual([]);
  expect(active()).toHaveLength(wanted);
});

it('losing the leader while half of a thousand services are deleted takes one election, and the rest keep running', () => {
  const design = { shape: 'plain', hosts: 5, fencing: true, linkCount: 1 } as const;
  const run = new Scenario({ seed: 2, computePolicy, design });
  const { world } = run;
  const active = () => [...world.services.values()].flatMap((each) => each.activeResources());
  const nodes = () => [...world.hosts.values()].flatMap(({ node }) => node?.inspect() ?? []);
  const leader = () => nodes().find(({ name, leader }) => name === leader);
  const wanted = COUNT + world.design.exclusive.length;
  world.request('n1', { kind: 'change', change: manyServices(), origin: 'test' }, () => undefined);
  run.run(60_000, () => active().length === wanted);
  run.run(10_000);
  const { name = '', term = 0 } = leader() ?? {};
  const operations = Array.from({ length: COUNT / 2 }, (_, at) => ({
    kind: 'delete',
    entityKind: 'resource',
    id: `many${at}`,
  }));
  const via = world.design.hostNames.find((each) => each !== name) ?? '';
  world.request(via, { kind: 'change', change: { operations }, origin: 'test' }, () => undefined);
  run.run(300);
  world.powerOff(name, 'test');
  run.run(60_000, () => active().length === wanted - COUNT / 2);
  // Some services move back once the old leader has booted.
  run.run(30_000);
  expect(new Set(active()).size).toBe(wanted - COUNT / 2);
  expect(active()).toHaveLength(wanted - COUNT / 2);
  expect(leader()?.term).toBe(term + 1);
  expect(world.checkers.findings).toEqual([]);
});
