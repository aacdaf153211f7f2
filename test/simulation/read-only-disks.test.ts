// @module-tag soak

import { warningsOf } from '@holdfast/protocol';
import { type FixedDesign, Scenario } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

/** A settled cluster whose disks can refuse writes, as when they are read-only or their reserves are used up. */
function cluster(seed: number, design: FixedDesign, watchdogMs = 0) {
  const extras = { slow: 0, lifelike: true, watchdogMs, database: true };
  const fixed = { shape: 'plain', fencing: watchdogMs === 0, linkCount: 1, ...design } as const;
  const run = new Scenario({ seed, computePolicy, design: fixed, extras });
  const { world } = run;
  const names = world.design.hostNames;
  const leader = () => names.find((name) => world.host(name).node?.inspect().role === 'leader') ?? '';
  const running = (name: string) => [...(world.services.get(name)?.activeResources() ?? [])].sort();
  const status = () => world.host(leader()).node?.status();
  const interruptions: string[] = [];
  const { checkers } = world;
  const commanded = checkers.commanded.bind(checkers);
  checkers.commanded = (host, agent) => {
    if (/^(stop|demote)$/.test(agent.operation)) interruptions.push(`${agent.resource} on ${host.name}`);
    commanded(host, agent);
  };
  let notes = 0;
  return {
    run,
    world,
    names,
    leader,
    running,
    interruptions,
    boots: () => names.map((name) => world.host(name).generation),
    where: (resource: string) => names.filter((name) => running(name).includes(resource)),
    stalled: () =>
      warningsOf(status() ?? { warnings: [] }).flatMap(({ code, nodes }) =>
        code === 'DISK_STALLED' ? nodes : [],
      ),
    refuse: (hosts: readonly string[], diskRefuses = true) => {
      for (const name of hosts) world.host(name).diskRefuses = diskRefuses;
    },
    /** Lets time pass while every node updates an attribute each second, which the leader writes to the log. */
    busy: (seconds: number) => {
      for (let second = 0; second < seconds; second++) {
        for (const node of names) set(node, 'note', String(notes++));
        run.run(1000);
      }
    },
    set,
  };

  function set(node: string, name: string, value: string): void {
    const request = { kind: 'attribute', node, name, value, lifetime: 'reboot', origin: 'test' } as const;
    world.request(node, request, () => undefined);
  }
}

describe.each([
  ['a fence device', 0],
  ['watchdogs', 3000],
])('disks that refuse writes, with %s', (_, watchdogMs) => {
  it.each([
    ['a follower', 3, [[1]]],
    ['the leader', 3, [[0]]],
    ['all nodes at once', 3, [[0, 1, 2]]],
    ['the leader and, before it steps down, the others', 3, [[0], [1], [2]]],
    ['one of two nodes', 2, [[1]]],
    ['the leader of two nodes', 2, [[0]]],
  ])('interrupt nothing on %s, and recover', (_, hosts, steps) => {
    const c = cluster(hosts, { hosts, shape: hosts === 2 ? 'pair' : 'plain' }, watchdogMs);
    const order = [c.leader(), ...c.names.filter((name) => name !== c.leader())];
    const before = [c.names.map(c.running), c.boots()];
    for (const step of steps) {
      c.refuse(step.map((at) => order[at] ?? ''));
      c.busy(2);
    }
    c.busy(120);
    expect(c.stalled().sort()).toEqual(
      steps
        .flat()
        .map((at) => order[at])
        .sort(),
    );
    c.refuse(c.names, false);
    c.busy(15);
    expect(c.world.checkers.findings).toEqual([]);
    expect([c.stalled(), c.interruptions]).toEqual([[], []]);
    expect([c.names.map(c.running), c.boots()]).toEqual(before);
  });

  it('do not prevent the recovery of a service that crashes on such a node', () => {
    const c = cluster(3, { hosts: 3 }, watchdogMs);
    const sick = c.where('r1');
    c.refuse(sick);
    c.busy(20);
    c.world.services.get(sick[0] ?? '')?.crash('r1');
    c.busy(45);
    expect([c.where('r1').length, c.world.checkers.findings]).toEqual([1, []]);
  });

  it.each([1, 2, 3])(
    'get no resources of a lost node, even with a log that has been compacted (seed %i)',
    (seed) => {
      const c = cluster(seed, { hosts: 5 }, watchdogMs);
      const [lost = ''] = c.where('data');
      const sick =
        c.names
          .filter((name) => name !== lost)
          .sort((a, b) => c.running(a).length - c.running(b).length)[0] ?? '';
      const own = c.running(sick);
      c.refuse([sick]);
      c.busy(seed === 1 ? 260 : 10);
      c.world.broken.add(lost);
      c.world.powerOff(lost, 'test');
      c.busy(30);
      for (const resource of c.world.design.exclusive) expect(c.where(resource), resource).toHaveLength(1);
      expect([c.stalled(), c.world.checkers.findings]).toEqual([[sick], []]);
      expect(own).toEqual(expect.arrayContaining(c.running(sick)));
    },
  );

  it('keep the lease of such a node under leaders that have restarted since', () => {
    const c = cluster(3, { hosts: 5 }, watchdogMs);
    const [sick = ''] = c.where('data');
    c.refuse([sick]);
    c.busy(10);
    const { generation } = c.world.host(sick);
    for (let round = 0; round < 6; round++) {
      const leader = c.leader();
      c.world.powerOff(leader, 'test');
      c.busy(25);
      c.world.boot(leader);
      c.busy(25);
    }
    expect(c.world.host(sick).node?.inspect().authority).toBe(true);
    expect([c.world.host(sick).generation, c.world.checkers.findings]).toEqual([generation, []]);
  });

  it('do not let a move stop a service that could not be started again', () => {
    const c = cluster(3, { hosts: 3 }, watchdogMs);
    const [host = ''] = c.where('data');
    c.refuse(c.names);
    c.set(host, 'standby', 'on');
    c.run.run(60_000);
    expect(c.interruptions).toEqual([]);
    c.refuse(c.names, false);
    c.run.run(30_000);
    expect([c.running(host), c.where('data').length, c.world.checkers.findings]).toEqual([[], 1, []]);
  });
});

it.each([0, 1])(
  'one of two voters gives way if its disk prevents the recovery of a service (node %i)',
  (at) => {
    const c = cluster(2, { shape: 'pair', hosts: 2 });
    const sick = c.names[at] ?? '';
    const [host = ''] = c.where('r1');
    c.refuse([sick]);
    c.world.services.get(host)?.crash('r1');
    c.run.run(180_000);
    expect(c.world.checkers.findings).toEqual([]);
    for (const resource of c.world.design.exclusive)
      expect(c.where(resource), resource).toEqual([c.names[1 - at]]);
  },
);

it.each([0, 1])('one of two voters whose disk refuses writes loses a tie (node %i)', (at) => {
  const c = cluster(2, { shape: 'pair', hosts: 2 });
  const [sick = '', healthy = ''] = [c.names[at], c.names[1 - at]];
  c.refuse([sick]);
  c.busy(10);
  c.run.lose(() => 1);
  c.run.run(180_000);
  expect([c.world.host(healthy).boots, c.world.checkers.findings]).toEqual([1, []]);
  for (const resource of c.world.design.exclusive) expect(c.where(resource), resource).toEqual([healthy]);
});
